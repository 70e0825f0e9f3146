package plans

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// A key that the approval does not show would run unseen.
func TestCommandsAndScriptsNeedApproval(t *testing.T) {
	for _, key := range keys {
		if holdsCommand(key.Name) && !key.Is(plankey.Shell) || key.Is(plankey.Shell) && !key.Is(plankey.Executes) {
			t.Errorf("%s holds a command, so it needs the traits Shell and Executes", key.Name)
		}
		if !key.Is(plankey.Executes) {
			continue
		}

		texts := []string{"speaks: http\n%s: NAME=shown"}
		if key.Name == "checks" {
			texts = []string{"%s: {rule: {api: NAME=shown}}"}
		}
		if key.Name == "tests" {
			texts = []string{"%s: {first_command: {api: NAME=shown}}"}
		}
		if key.Name == "scenario" {
			texts = []string{"%s: ['in n1: NAME=shown']", "speaks: http\n%s: ['until in n1: NAME=shown']"}
		}
		if key.Is(plankey.Role) {
			texts = append(texts, "roles: {db: {%s: NAME=shown}}")
		}
		for _, text := range texts {
			p, err := Parse(fmt.Appendf(nil, text, key.Name), "plan.yaml")
			if shown := strings.Join(p.Commands(), "\n"); err != nil || !strings.Contains(shown, "NAME=shown") {
				t.Errorf("for %s, the approval shows %q (%v)", key.Name, shown, err)
			}
		}
	}
}

func TestEveryKeyIsDescribed(t *testing.T) {
	for _, key := range keys {
		if key.Help == "" {
			t.Errorf("%s has no help", key.Name)
		}
		if key.Group != "" && !slices.Contains(plankey.Groups, key.Group) {
			t.Errorf("the help would not list the group %q of %s", key.Group, key.Name)
		}
	}
}

func TestAFieldWithoutADeclarationIsRefused(t *testing.T) {
	defer func() {
		if message := fmt.Sprint(recover()); !strings.Contains(message, "is not declared") {
			t.Errorf("got %s", message)
		}
	}()
	plankey.Declare[Plan](Declarations()[1:]...)
}
