package workloads_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/workloads"
)

func TestTheTestOfRecoveryOverwritesNothing(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Register(), workloads.RegisterOnce(), workloads.RegisterDeletes(), workloads.MemberSet()} {
		isOver := false
		calls, final := w.New(harness.Load{Nodes: []string{"n1"}, Workers: 1, IsOver: func() bool { return isOver }})
		ask := harness.Ask{Rand: rand.New(rand.NewPCG(1, 1))}
		objectsOf := func(g harness.Generator, limit int) map[string]bool {
			objects := map[string]bool{}
			for range limit {
				call, _ := g.Next(ask)
				if w.Name == "member-set" { // each element is an object of its own
					call.Key = fmt.Sprint(call.Value)
				}
				objects[call.Key] = true
			}
			return objects
		}

		ofLoad := objectsOf(calls, 100)
		isOver = true
		ofRecovery := objectsOf(calls, 20)
		read := objectsOf(final, 200)
		for object := range ofLoad {
			if ofRecovery[object] || !read[object] {
				t.Errorf("%s: %s of the load is used again, or never read", w.Name, object)
			}
		}
		for object := range ofRecovery {
			if !read[object] {
				t.Errorf("%s: %s is never read", w.Name, object)
			}
		}
	}
}
