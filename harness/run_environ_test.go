package harness

import (
	"context"
	"errors"
	"os"
	"slices"
	"testing"
)

// environTarget notes a variable when it is started.
type environTarget struct {
	fakeTarget
	found    *string
	runtimes []string
}

func (t environTarget) About() About { return About{Runtimes: t.runtimes} }

func (t environTarget) Start(ctx context.Context, env Env) (Cluster, error) {
	*t.found = os.Getenv("CAPSIZE_TEST_FAILOVER")
	return t.fakeTarget.Start(ctx, env)
}

// TestVariablesReachTheNodes: the nodes inherit them, and nobody else has them after the run. Containers would not get them.
func TestVariablesReachTheNodes(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_FAILOVER", "before")
	test, found := fakeTest(t), ""
	test.Target, test.Env = environTarget{found: &found}, []string{"CAPSIZE_TEST_FAILOVER=1"}
	if res, err := inBubble(t, test); err != nil || res.Verdict != Valid || found != "1" {
		t.Errorf("%s, %v; the nodes have %q", res.Verdict, err, found)
	}
	if after := os.Getenv("CAPSIZE_TEST_FAILOVER"); after != "before" {
		t.Errorf("after the run, the variable is %q", after)
	}
	found = ""
	test.Target = environTarget{found: &found, runtimes: []string{ContainerRuntime}}
	if _, err := inBubble(t, test); !errors.Is(err, ErrRefused) || found != "" {
		t.Errorf("in containers: %v", err)
	}
}

// variablesTarget notes the variables that it gets for nodes that inherit nothing.
type variablesTarget struct {
	environTarget
	variables *[]string
}

func (t variablesTarget) Start(ctx context.Context, env Env) (Cluster, error) {
	*t.variables = env.Variables
	return t.environTarget.Start(ctx, env)
}

func TestAVariableByNameReachesTheNodesAndIsRecordedByName(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_FAILOVER", "hunter2Zq9")
	var inherited string
	var variables []string
	test := fakeTest(t)
	test.Target = variablesTarget{environTarget{found: &inherited}, &variables}
	test.Env = []string{"CAPSIZE_TEST_FAILOVER=overridden", "CAPSIZE_TEST_FAILOVER"}

	res, err := inBubble(t, test)
	if err != nil {
		t.Fatal(err)
	}
	if inherited != "hunter2Zq9" || !slices.Equal(variables, []string{"CAPSIZE_TEST_FAILOVER=hunter2Zq9"}) {
		t.Errorf("the nodes inherit %q, and are given %q", inherited, variables)
	}
	if got := res.Recorded.Info.Env; !slices.Equal(got, []string{"CAPSIZE_TEST_FAILOVER"}) {
		t.Errorf("run.json has %q", got)
	}
}

func TestEnviron(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_SET", "x=y")
	all, err := Environ([]string{"B=1", "CAPSIZE_TEST_SET", "CAPSIZE_TEST_UNSET", "A=", "B=2"})
	if want := []string{"A=", "B=2", "CAPSIZE_TEST_SET=x=y"}; err != nil || !slices.Equal(all, want) {
		t.Errorf("%q, %v; want %q", all, err, want)
	}
	if _, err := Environ([]string{"=1"}); err == nil {
		t.Error("a variable without a name is accepted")
	}
}
