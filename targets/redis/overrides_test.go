package redis

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/targets/containers"
)

// directivesOf returns the lines of a node's configuration files as options, without those that only connect the nodes.
func directivesOf(target harness.Target) record.Options {
	spec := target.(containers.Target).Spec
	m := member("n2")
	m.Options = spec.Options
	all := record.Options{}
	asOption := strings.NewReplacer("sentinel ", sentinelPrefix, " "+group+" ", " ")
	for _, process := range spec.Processes(m) {
		for line := range strings.Lines(process.Files[process.Command[1]]) {
			name, value, _ := strings.Cut(asOption.Replace(strings.TrimSpace(line)), " ")
			if spec.CheckOption(name, value) == nil {
				all[name] = value
			}
		}
	}
	return all
}

func TestOverridesMatchTheConfiguration(t *testing.T) {
	for _, target := range Targets() {
		directives := directivesOf(target)
		overrides := target.(containers.Target).Doc.Overrides
		differs := func(o harness.Override) bool { return o.Default == "" || directives[o.Name] != o.Value }
		if len(directives) != len(overrides) || slices.ContainsFunc(overrides, differs) {
			t.Errorf("%s declares %v, but sets %v", target.Name(), overrides, directives)
		}
	}
}

func TestFailoverFollowsTheDefaultTimeouts(t *testing.T) {
	for _, target := range Targets() {
		about := harness.AboutOf(target)
		defaults := record.Options{}
		for _, o := range about.Overrides {
			if o.Timeout {
				defaults[o.Name] = o.Default
			}
		}
		restored, err := target.(harness.Configurable).WithOptions(defaults)
		if err != nil {
			t.Fatal(err)
		}

		if slow := harness.AboutOf(restored).Failover; about.Failover > 8*time.Second || slow < 30*time.Second || slow > 40*time.Second {
			t.Errorf("%s: the failover time is %s, and %s with the default timeouts", target.Name(), about.Failover, slow)
		}
		for name, want := range defaults {
			if got := directivesOf(restored)[name]; got != want {
				t.Errorf("%s: %s is %q, want %q", target.Name(), name, got, want)
			}
		}
	}
}
