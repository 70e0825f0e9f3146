package targets_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

var builtIn = plans.Parts{Targets: targets.All()}

// configurationOf returns the commands, variables and files of a node as one text.
func configurationOf(target harness.Target, tuning harness.Tuning) string {
	spec := target.(containers.Target).Spec
	return fmt.Sprint(spec.Processes(nodes.Member{Name: "n1", Names: []string{"n1", "n2", "n3"}, Tuning: tuning, Options: spec.Options}))
}

func TestEveryTargetTakesOptions(t *testing.T) {
	for _, target := range targets.All() {
		_, configurable := target.(harness.Configurable)
		if server, is := target.(containers.Target); !configurable || is && server.Spec.CheckOption == nil {
			t.Errorf("%s takes no options", target.Name())
		}
	}
}

func TestOptionsReplaceOwnValuesAndTuning(t *testing.T) {
	var cases []datastoretest.Option
	for _, suite := range datastoretest.All(t) {
		cases = append(cases, suite.Options...)
	}
	for _, c := range cases {
		target, err := builtIn.Target(c.Target)
		if err != nil || target.Name() != c.Target {
			t.Fatalf("%s: got %v, %v", c.Target, target, err)
		}
		name, _ := record.SplitOptions(c.Target)
		plain, _ := builtIn.Target(name)
		tuning, _ := record.ParseTuning(c.Tuning)

		if without := configurationOf(plain, tuning); !strings.Contains(without, c.Replaced) {
			t.Errorf("%s lacks %q:\n%s", name, c.Replaced, without)
		}
		if with := configurationOf(target, tuning); strings.Contains(with, c.Replaced) || !strings.Contains(with, c.Want) {
			t.Errorf("%s should have %q instead of %q:\n%s", c.Target, c.Want, c.Replaced, with)
		}
	}
}

func TestReservedOptionsAreRefused(t *testing.T) {
	names := []string{"raft,data=/tmp", "raft,bug=lease", "lww,send-once=true"}
	for _, suite := range datastoretest.All(t) {
		names = append(names, suite.Reserved...)
	}
	for _, name := range names {
		if _, err := builtIn.Target(name); !errors.Is(err, harness.ErrRefused) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestReadsOptionHasThePromisesOfTheSetting(t *testing.T) {
	for withOption, setting := range map[string]string{"raft,reads=local": "raft/reads=local", "raft/reads=leader,reads=consensus": "raft"} {
		var promises [2]string
		for i, name := range []string{withOption, setting} {
			target, err := builtIn.Target(name)
			if err != nil {
				t.Fatal(err)
			}
			promises[i] = fmt.Sprint(harness.AboutOf(target).Promises)
		}
		if promises[0] != promises[1] {
			t.Errorf("%s promises %s, but %s promises %s", withOption, promises[0], setting, promises[1])
		}
	}
}
