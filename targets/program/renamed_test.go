package program

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// renamed returns the name of a built-in workload's copy.
func renamed(name string) string { return "my-" + name }

// partsWithCopies returns parts that have a renamed copy of each built-in workload, before the originals.
func partsWithCopies() plans.Parts {
	copies := workloads.All()
	for i := range copies {
		copies[i].Name = renamed(copies[i].Name)
	}
	return plans.Parts{Workloads: slices.Concat(copies, workloads.All()), Faults: nemesis.All(), Program: Target}
}

// treatment describes how a plan is resolved: the refusal, or else the operations that the target has.
func treatment(t *testing.T, parts plans.Parts, p plans.Plan) (text string, accepted bool) {
	t.Helper()
	test, _, _, err := parts.Resolve(p)
	if err == nil {
		err = parts.Serves(test)
	}
	if err == nil {
		return fmt.Sprint(harness.AboutOf(test.Target).Operations), true
	}
	if !errors.Is(err, harness.ErrRefused) {
		t.Fatal(err)
	}
	return strings.ReplaceAll(err.Error(), renamed(""), ""), false
}

func TestARenamedWorkloadIsResolvedLikeTheOriginal(t *testing.T) {
	server := plans.Command{os.Args[0]}
	withCalls := func(calls ...string) plans.Plan { return plans.Plan{Run: server, Speaks: "redis", Calls: calls} }
	ambiguous := withCalls("read=GET {key}", "add=ADD {key} {value}")

	parts := partsWithCopies()
	for _, c := range []struct {
		plan   plans.Plan
		serves string
	}{
		{withCalls("read=GET {key}", "write=SET {key} {value}"), "register register-once"},
		{withCalls("read=GET {key}", "append=PUSH {key} {value}"), "append"},
		{ambiguous, "set counter"},
		{plans.Plan{Roles: plans.Roles{{Name: "db", Plan: ambiguous}}}, "set counter"},
		{withCalls("add=ADD {key} {value}", "remove=DEL {key} {value}", "contains=HAS {key} {value}"), "member-set"},
		{withCalls("enqueue=PUSH {key} {value}", "dequeue=POP {key}"), "queue unordered-queue"},
		{withCalls("acquire=LOCK {key} {holder}", "release=UNLOCK {key} {holder}"), "fenced-lock lock"},
		{withCalls("append=PUSH {key} {value}", "fetch=RANGE {key} {offset}", "delete=DEL {key} {value}"), "log watch"},
		{
			plans.Plan{Run: server, Speaks: "maelstrom", Promises: "linearizable"},
			"register log register-once list-append rw-register long-fork unique-ids",
		},
	} {
		var served []string
		for _, w := range workloads.All() {
			if c.plan.Speaks == "maelstrom" && (w.Name == "set" || w.Name == "counter") {
				continue // there, these names are aliases of g-set and g-counter
			}
			want, accepted := treatment(t, parts, plans.Plan{Workload: w.Name}.Under(c.plan))
			if got, _ := treatment(t, parts, plans.Plan{Workload: renamed(w.Name)}.Under(c.plan)); got != want {
				t.Errorf("%s with %v: the copy gets %q, but the original gets %q", w.Name, c.plan.Calls, got, want)
			}
			if accepted {
				served = append(served, w.Name)
			}
		}
		if got := strings.Join(served, " "); got != c.serves {
			t.Errorf("%s serves %q, want %q", cmp.Or(strings.Join(c.plan.Calls, ", "), c.plan.Speaks), got, c.serves)
		}
	}
}

func TestASwarmChoosesARenamedListWorkloadForTheSameSeeds(t *testing.T) {
	original := plans.Parts{Workloads: workloads.All(), Faults: nemesis.All(), Program: Target}
	withCopies := partsWithCopies()
	lists := 0
	for seed := range uint64(8) {
		p := plans.Plan{
			Run: plans.Command{"go", "run", "./db"}, Speaks: "redis", Seed: &seed,
			Runtime: harness.VirtualRuntime, Nemesis: nemesis.SwarmName,
		}
		before, _, _, err := original.Resolve(p)
		after, _, _, errAfter := withCopies.Resolve(p)
		if err := cmp.Or(err, errAfter); err != nil {
			t.Fatal(err)
		}

		want := before.Workload.Name
		if want == "append" {
			lists++
			want = renamed(want)
		}
		if after.Workload.Name != want {
			t.Errorf("seed %d chose %s, want %s", seed, after.Workload.Name, want)
		}
	}
	if lists == 0 {
		t.Error("no seed chose a list")
	}
}
