package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/targets"
)

// knownBugs returns the bugs that the built-in targets declare, each once.
func knownBugs() (all []harness.KnownBug) {
	for _, target := range targets.All() {
		for _, bug := range harness.AboutOf(target).KnownBugs {
			if !slices.ContainsFunc(all, func(other harness.KnownBug) bool { return other.Title == bug.Title }) {
				all = append(all, bug)
			}
		}
	}
	return all
}

// knownBugTable returns the table of docs/evidence/README.md. The test of the manual's links therefore also covers the bugs' pages.
func knownBugTable() string {
	var b strings.Builder
	b.WriteString("| finding | versions | violates | conditions | observed with | fix tested | recognized |\n")
	b.WriteString("| --- | --- | --- | --- | --- | --- | --- |\n")
	for _, bug := range knownBugs() {
		versions := strings.Join(bug.Versions, ", ")
		if bug.FixedIn != "" {
			versions += "; not from " + bug.FixedIn + " on"
		}
		realism := strings.TrimSuffix(string(bug.Realism)+"; "+bug.Caveat, "; ")
		recognized := "no"
		if len(bug.Signature.Anomalies) > 0 {
			recognized = "yes"
		}
		fmt.Fprintf(&b, "| [%s](%s) | %s | `%s` | %s | %s | %s | %s |\n", bug.Title, strings.TrimPrefix(bug.Page, "docs/evidence/"),
			versions, bug.Guarantee, bug.Conditions, realism, cmp.Or(bug.TestedFix, "no"), recognized)
	}
	return b.String()
}

func TestEveryKnownBugIsDeclaredCompletely(t *testing.T) {
	for _, bug := range knownBugs() {
		if !strings.HasPrefix(bug.Page, "docs/evidence/") || len(bug.Versions) == 0 || bug.Conditions == "" || bug.Realism == "" {
			t.Errorf("%s lacks a page, a version, its conditions or its realism", bug.Title)
		}
		if err := consistency.CheckGuarantee(bug.Guarantee); err != nil {
			t.Errorf("%s: %v", bug.Title, err)
		}
	}
}
