package harness

import (
	"fmt"
	"os"
	"strings"

	"github.com/capsize-dev/capsize/harness/internal/environ"
)

// Environ returns the variables of [Test].Env as NAME=VALUE, sorted, each once: the last one counts. One that is given as NAME
// has the value of this process, and is left out if it has none.
func Environ(variables []string) ([]string, error) {
	all, err := environ.Normalize(variables)
	for i, variable := range all {
		if !strings.Contains(variable, "=") {
			all[i] += "=" + os.Getenv(variable)
		}
	}
	return all, err
}

// checkEnv puts the variables into the form that is recorded, and refuses those that would not reach the nodes.
func (t *Test) checkEnv() (err error) {
	if t.Env, err = environ.Normalize(t.Env); err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	if t.runtime() == ContainerRuntime && len(t.Env) > 0 && AboutOf(t.Target).Command == "" { // a user's server gets them with its command
		return fmt.Errorf("%w: cannot set environment variables for %s, because it runs in containers", ErrRefused, t.Target.Name())
	}
	return nil
}
