package workloads_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

// eachWorkload includes the leases and logs, which [each] leaves out.
func eachWorkload(t *testing.T, test func(*testing.T, harness.Workload)) {
	for _, w := range withOwnCalls() {
		t.Run(w.Name, func(t *testing.T) { test(t, w) })
	}
}

func TestEveryOperationDeclaresItsAccess(t *testing.T) {
	eachWorkload(t, func(t *testing.T, w harness.Workload) {
		declared := consistency.AccessesOf(w.Checker)
		for _, p := range validHistory(t, w, 100).Pairs {
			if declared[p.F] == 0 {
				t.Fatalf("%s has no access", p.F)
			}
		}
	})
}

func TestRenamingOperationsChangesNoVerdictOrMetric(t *testing.T) {
	if testing.Short() {
		t.Skip("checks many histories of each workload")
	}
	eachWorkload(t, func(t *testing.T, w harness.Workload) {
		h := validHistory(t, w, 500) // with fewer calls, a run of leases is always inconclusive
		same, others := renamings(consistency.AccessesOf(w.Checker))
		seen := map[harness.Validity]bool{}
		for name, happen := range incidents {
			rec := partitionedRun(w, h)
			happen(&rec)
			want := same.judge(t, w, rec)
			seen[want.Verdict] = true

			for _, names := range testtier.Quick(others[:1], others) {
				if diff := cmp.Diff(want, names.judge(t, w, rec), cmpopts.IgnoreUnexported(runreport.Reading{})); diff != "" {
					t.Errorf("%s, renamed as %v:\n%s", name, names, diff)
				}
			}
		}
		if len(seen) < 2 {
			t.Errorf("all runs have the same verdict: %v", seen)
		}
	})
}

// partitionedRun returns a run in whose second third n1 was partitioned.
func partitionedRun(w harness.Workload, h history.History) harness.Recorded {
	end := h.Duration()
	if final := slices.IndexFunc(h.Pairs, func(p history.Pair) bool { return p.Final }); final >= 0 {
		end = h.Pairs[final].Call
	}
	h.Pairs = slices.Clone(h.Pairs)
	h.Strikes = []history.Strike{{
		Fault: "partition:one", State: history.Healed, TookEffect: true, Nodes: []string{"n1"}, Sides: [][]string{{"n1"}, {"n2", "n3"}},
		Began: end / 3, Start: end / 3, Heal: 2 * end / 3, End: 2 * end / 3, Effects: history.Effects{Partitions: true},
	}}
	info := harness.RunInfo{
		Schema: record.RunSchema, Status: "done", Target: "db", Nodes: []string{"n1", "n2", "n3"}, Concurrency: load(0).Workers,
		Kinds: w.Kinds, TimeLimit: end, LoadEnd: end, FinalStart: end, Recovered: true,
	}
	return harness.Recorded{Info: info, History: h}
}

// incidents lead to the rules that treat reads, writes and takes differently.
var incidents = map[string]func(*harness.Recorded){
	"nothing":   func(*harness.Recorded) {},
	"lost data": loseData,
	"malformed responses": func(rec *harness.Recorded) {
		for i := 40; i < 45; i++ {
			p := &rec.History.Pairs[i]
			p.Outcome = history.Info
			p.Malformed = true
		}
	},
	"a lagging replica": func(rec *harness.Recorded) {
		loseData(rec)
		rec.Info.Recovered = false
	},
	"a damaged node": func(rec *harness.Recorded) {
		loseData(rec)
		rec.History.Strikes[0].Damaged = []string{"n1"}
	},
	"a wiped majority": func(rec *harness.Recorded) {
		loseData(rec)
		rec.History.Strikes[0].Nodes = []string{"n1", "n2"}
		rec.History.Strikes[0].Effects = history.Effects{Restarts: true, ErasesDisks: true}
	},
}

// loseData makes the final reads and dequeues on n1 find nothing.
func loseData(rec *harness.Recorded) {
	for i := range rec.History.Pairs {
		if p := &rec.History.Pairs[i]; p.Final && p.Node == "n1" && !p.Stores() {
			p.Output = nil
		}
	}
}

// renaming has the new name of each operation.
type renaming map[string]string

// renamings returns the original names, meaningless names, and names with which each operation poses as each access.
func renamings(declared history.Accesses) (same renaming, others []renaming) {
	functions := slices.Sorted(maps.Keys(declared))
	named := func(name func(i int) string) renaming {
		names := renaming{}
		for i, f := range functions {
			names[f] = name(i)
		}
		return names
	}

	others = append(others, named(func(i int) string { return fmt.Sprint("op", i) }))
	misleading := []string{"read", "cas", "dequeue", "txn", "write", "contains", "add"} // at least as many as any checker has operations
	for shift := range misleading {
		others = append(others, named(func(i int) string { return misleading[(i+shift)%len(misleading)] }))
	}
	return named(func(i int) string { return functions[i] }), others
}

func (names renaming) apply(h history.History) history.History {
	h.Pairs = slices.Clone(h.Pairs)
	for i := range h.Pairs {
		h.Pairs[i].F = names[h.Pairs[i].F]
	}
	return h
}

// conclusions are the parts of the results and of a comparison that do not quote the names of operations.
type conclusions struct {
	Verdict   harness.Validity
	Findings  []string
	Coverage  map[string]bool
	Available *float64
	Faults    []record.FaultResult
	Power     harness.Power
	Metrics   map[string]runreport.Reading
}

func (names renaming) judge(t *testing.T, w harness.Workload, rec harness.Recorded) conclusions {
	checker, isSpecified := workloads.RenamedDatatypes(names)[w.Name]
	if !isSpecified {
		checker = translator{w.Checker, names}
	}
	rec.History = names.apply(rec.History)
	rec.Info.Kinds = nil
	for _, f := range w.Kinds {
		rec.Info.Kinds = append(rec.Info.Kinds, names[f])
	}
	// The search for weaker guarantees of a queue or a lock runs until a deadline, so its result would vary.
	ctx := consistency.CheckOptions{VerdictOnly: true}.With(t.Context())
	res := harness.Judge(ctx, rec, checker, harness.Budget{})

	in, err := runreport.Gather(res)
	if err != nil {
		t.Fatal(err)
	}
	compared := &comparereport.Compared{Target: res.Target}
	compared.Add(in)
	comparison := comparereport.Comparison{Targets: []*comparereport.Compared{compared}}
	comparison.Finish()

	c := conclusions{
		Verdict: res.Verdict, Coverage: map[string]bool{}, Available: res.Available, Faults: res.Faults, Power: res.Power,
		Metrics: compared.Metrics,
	}
	for _, f := range res.Findings {
		c.Findings = append(c.Findings, fmt.Sprintln(f.Name, f.Guarantee, f.Count, f.Wrong, f.Erased))
	}
	for _, rule := range res.Coverage {
		c.Coverage[rule.Rule] = rule.Met
	}
	return c
}

// translator renames the operations of a checker that has their names in its code.
type translator struct {
	harness.Checker
	names renaming
}

func (c translator) Check(ctx context.Context, h history.History) (harness.Verdict, error) {
	original := renaming{}
	for f, name := range c.names {
		original[name] = f
	}
	return c.Checker.Check(ctx, original.apply(h))
}

func (c translator) Accesses() history.Accesses {
	accesses := history.Accesses{}
	for f, access := range consistency.AccessesOf(c.Checker) {
		accesses[c.names[f]] = access
	}
	return accesses
}
