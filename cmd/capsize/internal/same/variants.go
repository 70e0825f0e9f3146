package main

import (
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// maxVariedOps keeps the variants to the small records, so that a pass takes seconds.
const maxVariedOps = 600

// maxEditedOps limits the records whose operations a random variant may edit. With many indeterminate operations, or without the order
// in real time, a check can take exponential time.
const maxEditedOps = 30

// variantSizes says how many changes each variant of an ordinary record combines.
var variantSizes = []int{1, 2, 3, 5, 8}

// The records in these directories get more variants than others.
const (
	everyChangeDir  = "every-change"
	everyPairDir    = "every-pair"   // the pairs show which of two rules takes precedence
	applicationsDir = "applications" // their runs are too long for every change
)

var allChanges = slices.Concat(mainChanges, minorChanges, applicationChanges)

// variant is a combination of changes.
type variant []change

func (v variant) name() string {
	var names []string
	for _, c := range v {
		names = append(names, c.name)
	}
	return strings.Join(names, "+")
}

// of returns a changed copy of a record.
func (v variant) of(rec harness.Recorded) harness.Recorded {
	rec.Events = slices.Clone(rec.Events)
	rec.History.Pairs = slices.Clone(rec.History.Pairs)
	rec.History.Strikes = slices.Clone(rec.History.Strikes)
	for _, c := range v {
		c.apply(&rec)
	}
	return rec
}

func variantsOf(s subject) []variant {
	switch {
	case s.isIn(everyPairDir):
		return slices.Concat(singles(allChanges), pairs(mainChanges))
	case s.isIn(everyChangeDir):
		return slices.Concat(singles(allChanges), someVariants(s))
	case s.isIn(applicationsDir):
		return slices.Concat(singles(applicationChanges), someVariants(s))
	case len(s.rec.History.Pairs) <= maxVariedOps:
		return someVariants(s)
	}
	return nil
}

func singles(changes []change) []variant {
	var variants []variant
	for _, c := range changes {
		variants = append(variants, variant{c})
	}
	return variants
}

func pairs(changes []change) []variant {
	var variants []variant
	for i, a := range changes {
		for _, b := range changes[i+1:] {
			variants = append(variants, variant{a, b})
		}
	}
	return variants
}

// someVariants chooses variants from the name of a record, so that adding a record does not change those of the others.
func someVariants(s subject) []variant {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(s.name))
	rng := rand.New(rand.NewPCG(hash.Sum64(), 0))

	var variants []variant
	for _, size := range variantSizes {
		var v variant
		for _, i := range rng.Perm(len(allChanges)) {
			if len(v) < size && isAffordable(allChanges[i], s.rec) {
				v = append(v, allChanges[i])
			}
		}
		variants = append(variants, v)
	}
	return variants
}

// isAffordable reports whether a change cannot make the check of a record much slower.
func isAffordable(c change, rec harness.Recorded) bool {
	if len(rec.History.Pairs) <= maxEditedOps {
		return true
	}
	changed := variant{c}.of(rec).History
	return changed.Order == rec.History.Order && reflect.DeepEqual(changed.Pairs, rec.History.Pairs)
}
