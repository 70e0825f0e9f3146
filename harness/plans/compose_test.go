package plans

import (
	"os"
	"strings"
	"testing"
)

func writeProject(t *testing.T, image string) {
	t.Helper()
	if err := os.WriteFile("compose.yaml", []byte("services: {db: {image: "+image+"}}"), 0o644); err != nil {
		t.Fatal(err)
	}
}

func imageOf(t *testing.T, p Plan) string {
	t.Helper()
	loaded, err := p.LoadCompose()
	if err != nil {
		t.Fatal(err)
	}
	return loaded.Containers[0].Image
}

func TestOnlyANewPlanSeesAnEditedProject(t *testing.T) {
	for name, read := range map[string]func() (Plan, error){
		"Read":  func() (Plan, error) { return Read("compose.yaml") },
		"Parse": func() (Plan, error) { return Parse([]byte("compose: compose.yaml"), "the plan") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeProject(t, "old")
			first, err := read()
			if err != nil {
				t.Fatal(err)
			}
			literal := Plan{Compose: []string{"compose.yaml"}}
			imageOf(t, first)
			imageOf(t, literal)

			writeProject(t, "new")
			second, err := read()
			if err != nil {
				t.Fatal(err)
			}
			derived := Inspection{Found: Plan{Env: []string{"A=b"}}}.ApplyTo(Plan{Workload: "set"}.Under(first))
			if got := imageOf(t, derived); got != "old" {
				t.Errorf("a copy of the first plan has the image %s", got)
			}
			if imageOf(t, second) != "new" || imageOf(t, literal) != "new" {
				t.Errorf("the second plan has the image %s, and a plan that was not read has %s", imageOf(t, second), imageOf(t, literal))
			}
		})
	}
}

func TestTheErrorOfAProjectQuotesNoVariableOfThePlan(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("POLICY", "private-value")
	writeProject(t, "a, restart: $POLICY")
	_, err := Plan{Compose: []string{"compose.yaml"}, Env: []string{"POLICY"}}.LoadCompose()
	if err == nil || !strings.Contains(err.Error(), `"{env:POLICY}"`) {
		t.Errorf("got %v", err)
	}
}
