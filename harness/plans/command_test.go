package plans_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

func TestCommandsAndTheirNames(t *testing.T) {
	for line, want := range map[string]string{
		`./kv  {others:{name}:80}`:              `kv ["./kv" "{others:{name}:80}"]`,
		`python3 -u "{here}/my db.py" '$a;b'`:   `my ["python3" "-u" "{here}/my db.py" "$a;b"]`,
		`go run -tags a ./cmd/db x`:             `db ["go" "run" "-tags" "a" "./cmd/db" "x"]`,
		`go run .`:                              `plans ["go" "run" "."]`,
		`A=1 db`:                                `db ["sh" "-c" "A=1 db"]`,
		"init && exec /bin/db \\\n --port $P\n": `db ["sh" "-c" "init && exec /bin/db \\\n --port $P"]`,
	} {
		c, err := plans.ParseCommand(line)
		if got := fmt.Sprintf("%s %q", c.Name(), []string(c)); got != want || err != nil {
			t.Errorf("%s is %s, %v", line, got, err)
		}
		if again, err := plans.Parse(plans.Plan{Run: c}.Text(), "plan"); err != nil || !slices.Equal(again.Run, c) {
			t.Errorf("from a file, %s is %s, %v", c, again.Run, err)
		}
	}
}

// datastore is a target in containers, whose server is installed unless it is called missing.
type datastore struct {
	harness.Target
	name string
}

func (d datastore) Name() string { return d.name }

func (datastore) About() harness.About {
	return harness.About{Runtimes: []string{harness.ContainerRuntime, harness.NativeRuntime}}
}

func (d datastore) Installed() error {
	return map[string]error{"missing": errors.New("it is not installed")}[d.name]
}

func TestInstalledServersArePreferred(t *testing.T) {
	// The cases describe a machine with a container engine. Without one, native nodes are the default.
	lacksEngine := runtimesetup.LacksEngine
	runtimesetup.LacksEngine = func() bool { return false }
	t.Cleanup(func() { runtimesetup.LacksEngine = lacksEngine })

	parts := plans.Parts{Targets: []harness.Target{datastore{name: "here"}, datastore{name: "missing"}}, Workloads: workloads.All(), Faults: nemesis.All()}
	for _, c := range []struct {
		all  []*plans.Plan
		want string
	}{
		{[]*plans.Plan{{Target: "here"}, {Target: "here"}}, "native native "},
		{[]*plans.Plan{{Target: "here", Image: "other"}}, "containers "},
		{[]*plans.Plan{{Target: "here", Nemesis: "squeeze:one:memory=64MB"}}, "containers "},
		{[]*plans.Plan{{Target: "here"}, {Target: "missing"}}, "containers containers "},
		{[]*plans.Plan{{Target: "here", Runtime: "native"}, {Target: "missing"}}, "native containers "},
	} {
		got, err := "", parts.OneWay(c.all)
		for _, p := range c.all {
			test, _, _, failed := parts.Resolve(*p)
			got, err = got+test.Runtime+" ", errors.Join(err, failed)
		}
		if got != c.want || err != nil {
			t.Errorf("got %s, %v; want %s", got, err, c.want)
		}
	}
}
