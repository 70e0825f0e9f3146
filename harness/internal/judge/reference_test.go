package judge_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"testing"

	"github.com/capsize-dev/capsize/harness/internal/judge/rules"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const referencePage = "../../../docs/verdict-reference.md"

var updateReference = flag.Bool("update", false, "regenerate the rules in the manual")

// generatedRules matches the rules of one stage in the reference.
var generatedRules = regexp.MustCompile(`(?s)<!-- generated: rules of the stage (\w+) -->\n.*?<!-- end -->`)

func TestManualListsEveryRule(t *testing.T) {
	testtier.Checkout(t, "../../..")
	page, err := os.ReadFile(referencePage)
	if err != nil {
		t.Fatal(err)
	}

	listed := 0
	current := generatedRules.ReplaceAllStringFunc(string(page), func(part string) string {
		stage := generatedRules.FindStringSubmatch(part)[1]
		text := "<!-- generated: rules of the stage " + stage + " -->\n\n"
		for _, rule := range rules.All {
			if rule.Stage.String() == stage {
				text += entryOf(rule)
				listed++
			}
		}
		return text + "<!-- end -->"
	})
	if listed != len(rules.All) {
		t.Fatalf("the reference has places for %d of %d rules; it needs one list for each stage", listed, len(rules.All))
	}

	switch {
	case *updateReference:
		if err := os.WriteFile(referencePage, []byte(current), 0o644); err != nil {
			t.Fatal(err)
		}
	case current != string(page):
		t.Error("docs/verdict-reference.md is out of date; run: go test ./harness/internal/judge -run TestManual -update")
	}
}

// entryOf returns the section of a rule in Markdown.
func entryOf(rule *rules.Rule) string {
	text := rule.Doc
	if rule.Only != nil {
		text += " This rule applies only to " + rule.Only.Name + "."
	}
	if rule.Condition != nil && rule.Condition.Weight == rules.Sensitivity {
		text += " In a run with findings and without requirements, it is only a note."
	}
	return fmt.Sprintf("#### %s\n\n%s\n\n*Remedy:* %s.\n\n", rule.ID, text, rule.Remedy)
}
