package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestVariablesOfAPlan: variables come from the plan file and the command line, and the command to repeat the run has
// them as they were given.
func TestVariablesOfAPlan(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_MODE", "a b")
	file := filepath.Join(t.TempDir(), "plan.yaml")
	for _, text := range []string{"env: [A=1, B=2]", "env: {A: 1, B: 2}"} {
		if err := os.WriteFile(file, []byte("target: advised\n"+text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		test, _ := resolved(t, file, "--env", "B=3", "--env", "CAPSIZE_TEST_MODE")
		want := []string{"A=1", "B=3", "CAPSIZE_TEST_MODE"}
		if !slices.Equal(test.Env, want) {
			t.Errorf("%s: %q", text, test.Env)
		}
		if again, _ := resolved(t, split(strings.TrimPrefix(test.Repro, "capsize run "))...); !slices.Equal(again.Env, want) {
			t.Errorf("%s gives %q", test.Repro, again.Env)
		}
	}
	for _, variable := range []string{"CAPSIZE_TEST_UNSET", "=1"} {
		p, err := typed(t, "advised", "--env", variable)
		if err == nil {
			_, _, err = resolve(advisedApp(), p)
		}
		if err == nil {
			t.Errorf("--env %s is accepted", variable)
		}
	}
}
