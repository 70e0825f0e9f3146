package consistency

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/contain"
)

// Power says which share of violations a checker would have noticed in a history, by their kind. It is empty if every
// key has a finding, or if the checker does not know what can go wrong.
//
// In results.json, the key power has Noticed: for each kind, the fraction of up to 100 planted violations that the checker found.
type Power struct {
	Noticed  map[string]float64 `json:"power,omitempty"`
	InFaults map[string]float64 `json:"power_in_faults,omitempty"` // of those that happened while a fault was on
	Advice   map[string]string  `json:"-"`                         // the cause or what would help, for the kinds below enoughPower
	// Unmeasured says why the measurement failed, for example because it timed out. The other fields are then empty.
	Unmeasured string `json:"power_unmeasured,omitempty"`
}

// How many violations are planted of each kind, how often that may be impossible, and how many operations are drawn.
const mostPlanted, mostImpossible, mostDrawn = 100, 1000, 20_000

// Power plants violations into copies of the history that the verdict is about, one at a time, and counts how many of
// them the checker notices. The same history gets the same power.
func (v Verdict) Power(ctx context.Context, h history.History) Power {
	if v.Plant == nil {
		return Power{}
	}
	ctx, cancel := context.WithTimeout(ctx, checking.DefaultTimeout)
	defer cancel()
	power, err := contain.Call(ctx, checking.AbandonAfter, func(ctx context.Context) (Power, error) {
		all, during := outcomes{}, outcomes{}
		drawn := rand.New(rand.NewPCG(0, 0)).Perm(len(h.Pairs)) // any seed will do, as long as it is always the same
		for _, op := range drawn[:min(len(drawn), mostDrawn)] {
			p := &h.Pairs[op]
			inFault := slices.ContainsFunc(h.Strikes, func(s history.Strike) bool { return s.Overlaps(p.Call, p.Return) })
			for _, planted := range v.Plant(op) {
				if n := all[planted.Kind]; n.planted() == mostPlanted || n[NotPlanted]+n[Impossible] == mostImpossible {
					continue
				}
				outcome := planted.Try()
				all.add(planted.Kind, outcome)
				if inFault && outcome > Impossible {
					during.add(planted.Kind, outcome)
				}
			}
			if ctx.Err() != nil {
				return Power{}, ctx.Err()
			}
		}
		return Power{Noticed: all.shares(), InFaults: during.shares(), Advice: all.advice(v.WhyUndetected)}, nil
	})
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return Power{Unmeasured: "the measurement of the detection power timed out"}
	case err != nil:
		return Power{Unmeasured: "the measurement of the detection power failed: " + err.Error()}
	}
	return power
}

// outcomes counts violations by their kind and by what became of them.
type outcomes map[string]count

type count [Unseen + 1]int

func (n count) planted() int { return n[Found] + n[Missed] + n[Unseen] }

func (o outcomes) add(kind string, outcome Planted) {
	n := o[kind]
	n[outcome]++
	o[kind] = n
}

// shares returns the share that was found, by kind. Of what is possible nowhere, nothing would have been found.
func (o outcomes) shares() map[string]float64 {
	shares := map[string]float64{}
	for kind, n := range o {
		if n.planted()+n[Impossible] > 0 {
			shares[kind] = math.Floor(100*float64(n[Found])/float64(max(n.planted(), 1))) / 100
		}
	}
	return shares
}

func (o outcomes) advice(causes map[string]string) map[string]string {
	advice := map[string]string{}
	for kind, share := range o.shares() {
		switch n := o[kind]; {
		case share >= checking.EnoughPower:
		case causes[kind] != "":
			advice[kind] = causes[kind]
		case n[Unseen] < n[Missed]: // too much happened on a key at once
			advice[kind] = "use more keys or fewer clients"
		case kind == LostWrite:
			advice[kind] = "use fewer keys, run longer, or read every key at the end of the run"
		default:
			advice[kind] = "use fewer keys or run longer"
		}
	}
	return advice
}
