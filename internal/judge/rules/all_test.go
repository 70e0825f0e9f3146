package rules_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/judge/rules"
)

// parseSource returns the name of each variable that is declared as &Rule{...}, and the names in All.
func parseSource(t *testing.T) (declared, listed []string) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			spec, isSpec := node.(*ast.ValueSpec)
			if !isSpec {
				continue
			}
			for i, value := range spec.Values {
				if name := spec.Names[i].Name; isRuleLiteral(value) {
					declared = append(declared, name)
				} else if name == "All" {
					listed = elementsOf(value.(*ast.CompositeLit))
				}
			}
		}
	}
	return declared, listed
}

func isRuleLiteral(value ast.Expr) bool {
	address, isUnary := value.(*ast.UnaryExpr)
	if !isUnary {
		return false
	}
	literal, isLiteral := address.X.(*ast.CompositeLit)
	return isLiteral && types.ExprString(literal.Type) == "Rule"
}

func elementsOf(list *ast.CompositeLit) []string {
	var names []string
	for _, element := range list.Elts {
		names = append(names, types.ExprString(element))
	}
	return names
}

func TestAllHasEveryRuleOnce(t *testing.T) {
	declared, listed := parseSource(t)
	if len(listed) != len(rules.All) {
		t.Fatalf("the source lists %d rules, but All has %d", len(listed), len(rules.All))
	}
	for _, name := range declared {
		if !slices.Contains(listed, name) {
			t.Errorf("All lacks %s", name)
		}
	}
	for i, name := range listed {
		if slices.Contains(listed[:i], name) {
			t.Errorf("All has %s twice", name)
		}
		if !slices.Contains(declared, name) {
			t.Errorf("%s is not declared as &Rule{...}", name)
		}
	}
}

func TestIDsAreUniqueAndKebabCase(t *testing.T) {
	kebabCase := regexp.MustCompile(`^[a-z]+(-[a-z]+)*$`)
	for _, rule := range rules.All {
		if !kebabCase.MatchString(string(rule.ID)) {
			t.Errorf("the ID %q is not in kebab case", rule.ID)
		}
		if rules.ByID(rule.ID) != rule {
			t.Errorf("several rules have the ID %s", rule.ID)
		}
	}
}

func TestRulesAreDocumented(t *testing.T) {
	// A sentence has at least three words, with one space between them. The program's name is never capitalized.
	sentence := regexp.MustCompile(`^([A-Z]\S*|capsize)( \S+){2,}\.$`)
	for _, rule := range rules.All {
		for text := range strings.SplitAfterSeq(rule.Doc, ". ") {
			if !sentence.MatchString(strings.TrimSuffix(text, " ")) {
				t.Errorf("the Doc of %s has %q, which is not a sentence", rule.ID, text)
			}
		}
		if remedy := rule.Remedy.String(); remedy == "" || strings.HasSuffix(remedy, ".") {
			t.Errorf("the Remedy of %s is %q, want a clause without a full stop", rule.ID, remedy)
		}
	}
}

// The judge applies the rules in After together with the rule that names them, so any other rule would be applied twice.
func TestAfterNamesOnlyRulesThatApplyTogether(t *testing.T) {
	for _, rule := range rules.All {
		for _, earlier := range rule.After {
			if earlier.Stage != rule.Stage || earlier.OfHistory != rule.OfHistory {
				t.Errorf("%s comes after %s, which has another Stage or OfHistory", rule.ID, earlier.ID)
			}
		}
	}
}

// Earlier releases stored only a condition's name, from which its cause and its advice must follow.
func TestStoredNamesDetermineCauseAndAdvice(t *testing.T) {
	for _, rule := range rules.All {
		c := rule.Condition
		if c == nil || c.Stored == "" {
			continue
		}
		if c.Cause == "" {
			t.Errorf("the condition of %s has a stored name, but no cause", rule.ID)
		}
		if other := rules.ByStoredName(c.Stored); other.Condition.Cause != c.Cause || other.Condition.Advice != c.Advice {
			t.Errorf("%s and %s share a stored name, but differ in their cause or advice", rule.ID, other.ID)
		}
	}
}

// The first unmet condition is the reason for a verdict, and a weak run must not hide that a violation may have happened.
func TestOpenAndRequestedConditionsComeFirst(t *testing.T) {
	var lighter *rules.Rule
	for _, rule := range rules.All {
		switch c := rule.Condition; {
		case c == nil:
		case c.Weight != rules.Open && c.Weight != rules.Requested:
			lighter = rule
		case lighter != nil:
			t.Errorf("%s must come before %s", rule.ID, lighter.ID)
		}
	}
}

// invocation is what the judge gave a rule, and what the rule reported.
type invocation struct {
	rule   *rules.Rule
	pass   *rules.Pass
	report rules.Report
}

// run applies the rule again. It leaves out the parts of the report that cannot be compared: functions and measured times.
func (in invocation) run() rules.Report {
	report := in.rule.Run(in.pass.Facts, in.pass.State, in.pass.Tools)
	clear(report.Changes)
	if adopted := report.Adopted; adopted != nil {
		report.Adopted = &rules.State{Claims: adopted.Claims}
	}
	return report
}

// sharedState prints the parts of a state that the judge derives from reports, and that the rules of a stage share.
func sharedState(s rules.State) string {
	return fmt.Sprint(s.Promises, s.SetAside, s.Checks, s.Anomalies, s.Claims, s.Missed, s.Entries, s.Outcome)
}

// observe judges a run, and returns each invocation of a rule. It replaces the rules' functions meanwhile, so no test of this package
// may be parallel.
func observe(t *testing.T, r *run) []invocation {
	var all []invocation
	for _, rule := range rules.All {
		original := *rule
		defer func() { rule.Apply = original.Apply }()

		rule.Apply = func(p *rules.Pass) {
			before := sharedState(p.State)
			in := invocation{rule: &original, pass: p}
			in.report = in.run()
			all = append(all, in)
			if sharedState(p.State) != before {
				t.Errorf("%s changed its state", rule.ID)
			}
			original.Apply(p)
		}
	}
	judgeRun(consistency.CheckOptions{SkipPower: true}.With(t.Context()), r)
	return all
}

func TestRulesDoNotSeeEachOther(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, e := range examples {
		t.Run(string(e.rule), func(t *testing.T) {
			all := observe(t, e.build(true))
			for _, i := range random.Perm(len(all)) {
				if in := all[i]; !reflect.DeepEqual(in.run(), in.report) {
					t.Errorf("%s reports something else when the rules run in another order", in.rule.ID)
				}
			}
		})
	}
}
