package program

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

var (
	templateParts = plans.Parts{Workloads: workloads.All(), Faults: nemesis.All(), Program: Target}
	registerCalls = []string{"read=GET /key/{key} -> .{key}", `write=POST /key {"{key}": "{value}"}`}
)

func TestASwarmChoosesOnlyWorkloadsWithTemplates(t *testing.T) {
	for want, calls := range map[string][]string{
		"counter":         {"read=GET {key}", "counter.add=INCRBY {key} {value}"},
		"append register": {"read=GET {key}", "write=SET {key} {value}", "list.read=LRANGE l{key} 0 -1", "append=RPUSH l{key} {value}"},
	} {
		var chosen []string
		for seed := range uint64(12) {
			p := plans.Plan{Run: plans.Command{"go", "run", "./db"}, Speaks: "redis", Calls: calls, Seed: &seed}
			p.Runtime = harness.VirtualRuntime
			p.Nemesis = nemesis.SwarmName
			test, _, _, err := templateParts.Resolve(p)
			if err != nil {
				t.Fatal(err)
			}
			chosen = append(chosen, test.Workload.Name)
		}
		slices.Sort(chosen)
		if got := strings.Join(slices.Compact(chosen), " "); got != want {
			t.Errorf("the swarm chose %s, want %s", got, want)
		}
	}
}

func TestPlansThatMisuseTemplatesAreRefused(t *testing.T) {
	for want, p := range map[string]plans.Plan{
		"set speaks to redis":                       {Calls: []string{"read=GET {key}", "write=SET {key} {value}"}},
		"does not name its operation":               {Calls: []string{"read: GET /v?key={key}"}},
		"the path must begin with /":                {Calls: []string{"read=GET http://localhost/{key}", "write=PUT http://localhost/{key} {value}"}},
		"cannot be used together":                   {Calls: registerCalls, Client: plans.Command{os.Args[0]}},
		"set speaks to http, grpc or redis":         {Calls: registerCalls, Speaks: "etcd"},
		"apply only to call templates":              {Speaks: "http", EmptyIf: "404"},
		"headers apply only to HTTP":                {Speaks: "redis", Headers: []string{"A: b"}},
		"invalid mismatch_if":                       {Calls: registerCalls, MismatchIf: "("},
		"the calls do not support the workload set": {Calls: registerCalls, Workload: "set"},
	} {
		p.Run = plans.Command{os.Args[0]}
		if _, err := Target(p); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}

func TestDescriptorsAreSoughtInTheServersProgram(t *testing.T) {
	for _, empty := range []string{"", "true"} {
		server := mustTarget(t, plans.Plan{Calls: registerCalls, Empty: empty})
		process := server.server(server.first().Member, named{})
		if got := server.executableOf(process); got != server.plan.Run[0] {
			t.Errorf("with the script %q, the executable is %q", empty, got)
		}
	}
}

// mustTarget returns the target of a plan whose server is the test's executable.
func mustTarget(t *testing.T, p plans.Plan) *target {
	t.Helper()
	p.Run = plans.Command{os.Args[0]}
	made, err := newTarget(p, harness.Role{})
	if err != nil {
		t.Fatal(err)
	}
	return made
}
