// Package plans describes what a run does. A [Plan] is read from a file or built from command-line flags. [Parts] holds the
// targets, workloads and faults that a plan can refer to. [Parts.Resolve] fills in a plan's missing values from the target's
// recommendations and converts the plan to a [harness.Test].
//
// Every run directory contains a plan that repeats the run (store.ReproFile). [Parts.ReadMany] reads a nightly plan, which
// expands to every combination of its targets, workloads, faults and settings. [Plan.Smaller] returns the candidates to try
// when shrinking a plan.
package plans

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// DefaultTarget is the target of a plan that names none.
const DefaultTarget = "raft"

// fallback has the values that neither the user nor the target has set.
var fallback = Plan{
	Target: DefaultTarget, Workload: "register", Nemesis: "partition,pause,kill", Nodes: harness.DefaultNodes,
	Concurrency: "2n", TimeLimit: harness.DefaultTimeLimit, OpTimeout: harness.DefaultOpTimeout,
}

// Under returns p with its missing fields taken from q. The nemesis, the schedule and the scenario count as one field,
// because each of them says which faults to inject.
func (p Plan) Under(q Plan) Plan {
	if !p.saysFaults() {
		p.Nemesis, p.Schedule, p.ScheduleFile, p.Scenario = q.Nemesis, q.Schedule, q.ScheduleFile, q.Scenario
	}
	p.File = cmp.Or(p.File, q.File)
	p.Snapshot = cmp.Or(p.Snapshot, q.Snapshot)
	if p.Inspected == nil {
		p.Inspected = q.Inspected
	}

	given := map[string]bool{}
	maps.Copy(given, p.Given)
	for _, key := range keys {
		mine, other := key.In(&p), key.In(&q)
		switch {
		case key.Name == "nemesis" || key.Name == "schedule" || key.Name == "scenario":
		case key.Separator != "":
			mine.Set(reflect.ValueOf(overlay(other.Interface().([]string), mine.Interface().([]string), strings.TrimSpace(key.Separator))))
		case mine.IsZero() && !(p.Given[key.Name] && key.Is(plankey.ZeroIsValue)):
			mine.Set(other)
			delete(given, key.Name)
		}
	}
	maps.Copy(given, q.Given)
	p.Given = given
	return p
}

// overlay returns the pairs of base whose names top does not have, followed by top.
func overlay(base, top []string, separator string) []string {
	isReplaced := func(pair string) bool {
		name, _, _ := strings.Cut(pair, separator)
		return slices.ContainsFunc(top, func(other string) bool { return strings.HasPrefix(other, name+separator) })
	}
	return append(slices.DeleteFunc(slices.Clone(base), isReplaced), top...)
}

// keys has the declarations in the order of a plan file.
var keys = slices.SortedFunc(slices.Values(declarations), func(a, b plankey.Key) int { return a.Index() - b.Index() })

// keysOfMany are those that only a plan for many runs has.
var keysOfMany = []string{"targets", "workloads", "faults", "settings", "bugs"}

// pluralKeys has the keys of a plan for many runs that list the values of a key of a plan for one run.
var pluralKeys = map[string]string{"targets": "target", "workloads": "workload", "faults": "nemesis"}

// canonicalName returns the same name for all the names of one key.
func canonicalName(name string) string { return cmp.Or(pluralKeys[name], name) }

// Declarations returns the declarations from which capsize's command line derives its flags. Their type is not part of the API.
func Declarations() []plankey.Key { return slices.Clone(declarations) }

// Keys returns the keys of a plan for one run, and those that only a plan for many runs has.
func Keys() (one, many []string) { return namesOf(keys), slices.Clone(keysOfMany) }

// keyNamed returns the declaration of a key.
func keyNamed(name string) (key plankey.Key, found bool) {
	for _, key := range keys {
		if name != "" && name == key.Name {
			return key, true
		}
	}
	return plankey.Key{}, false
}

// keysThat returns the keys that have any of the traits.
func keysThat(traits plankey.Traits) []plankey.Key {
	return slices.DeleteFunc(slices.Clone(keys), func(key plankey.Key) bool { return !key.Is(traits) })
}

func namesOf(keys []plankey.Key) []string {
	var names []string
	for _, key := range keys {
		names = append(names, key.Name)
	}
	return names
}

// textsOf returns the value of a key that holds a text, a command or a list of texts.
func (p Plan) textsOf(key plankey.Key) []string {
	switch value := key.In(&p).Interface().(type) {
	case Command:
		return value
	case []string:
		return value
	default:
		return []string{fmt.Sprint(value)}
	}
}

// saysFaults reports whether the plan says which faults strike, or that none do.
func (p Plan) saysFaults() bool { return p.Nemesis != "" || p.ListsFaults() || p.ScheduleFile != "" }

// ListsFaults reports whether the plan itself has a schedule or a scenario, which no flag can express.
func (p Plan) ListsFaults() bool { return p.Schedule != nil || p.Scenario != nil }

// Clients returns how many clients a complete plan has.
func (p Plan) Clients() int {
	n, _ := parseConcurrency(p.Concurrency, p.Nodes)
	return n
}

// parseConcurrency reads "10" or "2n".
func parseConcurrency(text string, nodes int) (clients int, ok bool) {
	number, times := strings.CutSuffix(text, "n")
	n, err := strconv.Atoi(number)
	if times && number == "" {
		n, err = 1, nil
	}
	if err != nil || n < 1 || n > 100_000 {
		return 0, false
	}
	if times {
		n *= nodes
	}
	return n, true
}

// Short formats a duration as people write it in a plan: 10m, not 10m0s.
func Short(d time.Duration) string {
	text := d.String()
	for _, zero := range [...]struct{ after, tail string }{{"m", "0s"}, {"h", "0m"}} {
		if strings.HasSuffix(text, zero.after+zero.tail) {
			text = strings.TrimSuffix(text, zero.tail)
		}
	}
	return text
}
