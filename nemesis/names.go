package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/regions"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file checks the names of nodes and roles in a fault, which is possible before a cluster is started.

// IsKeyword reports whether a word has its own meaning in a list of faults, so that it cannot be the name of a role.
func IsKeyword(word string) bool {
	return slices.Contains(slices.Concat(targetWords, shapeWords, namesOf(All()), []string{"none", SwarmName, "fault"}), word)
}

// selectorOf returns the [Targets] or the [Shape] of a built-in fault, or "" if it has none.
func selectorOf(fault harness.Fault) string {
	if name := faultname.Parse(fault.Name()); isBuiltIn(name.Kind) {
		return name.Selector
	}
	return ""
}

// misspelling is the error for a name that is well-formed, but probably a mistyped selector. It comes with a valid fault, because in
// a cluster with roles the name may be right: "app" is as close to "all" as "leadr" is to "leader".
type misspelling struct{ error }

// withSpellCheck makes a kind reject a selector that is probably mistyped.
func withSpellCheck(kind Kind) Kind {
	parse := kind.New
	kind.New = func(arg string) (harness.Fault, error) {
		fault, err := parse(arg)
		if err != nil {
			return fault, err
		}
		if err := checkSpelling(kind.Name, selectorOf(fault)); err != nil {
			return fault, misspelling{err}
		}
		return fault, nil
	}
	return kind
}

func checkSpelling(kind, selector string) error {
	isShape := hasTrait(kind, takesGroups)
	what, words := "node", targetWords
	if isShape {
		what, words = "partition shape", shapeWords
	}
	if selector == "" || selector == regions.Any || slices.Contains(words, selector) || strings.ContainsAny(selector, "|+0123456789") {
		return nil
	}

	if near := prose.Nearest(selector, words); near != "" {
		return fmt.Errorf("unknown %s %q (did you mean %q?)", what, selector, near)
	}
	if isShape && prose.Nearest(selector, []string{regions.Any}) != "" {
		return fmt.Errorf("unknown %s %q (did you mean %q?)", what, selector, regions.Any)
	}
	if isShape {
		return unknownShape(selector)
	}
	return nil
}

// WithRoles returns the kinds for a cluster with roles. Those of this package then accept exactly the roles and nodes that the cluster
// has. Without roles, it returns the kinds unchanged.
func WithRoles(kinds []Kind, roles harness.Roles) []Kind {
	if len(roles) == 0 {
		return kinds
	}
	checked := slices.Clone(kinds)
	for i, kind := range kinds {
		if !isBuiltIn(kind.Name) {
			continue
		}
		checked[i].New = func(arg string) (harness.Fault, error) {
			if err := checkColon(kind.Name, arg, roles); err != nil {
				return nil, err
			}
			fault, err := kind.New(arg)
			if err != nil && !errors.As(err, new(misspelling)) {
				return nil, err
			}
			return fault, checkSelector(kind.Name, selectorOf(fault), roles)
		}
	}
	return checked
}

// checkColon rejects db:leader for db.leader. What follows a second colon is always a process or an amount.
func checkColon(kind, arg string, roles harness.Roles) error {
	name, word, _ := strings.Cut(arg, ":")
	if kind == "clients" && word == string(OneWay) {
		return nil
	}
	if _, isRole := roles.Named(name); isRole && slices.Contains(slices.Concat(targetWords, shapeWords), word) {
		return fmt.Errorf("a dot joins a role and its selector (did you mean %q?)", kind+":"+name+"."+word)
	}
	return nil
}

// processName matches a selector that could be meant as the name of a process.
var processName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

func checkSelector(kind, selector string, roles harness.Roles) error {
	switch {
	case selector == "", namesRegion(selector, roles):
		return nil
	case hasTrait(kind, takesGroups), Targets(selector).isLink():
		return checkShape(Shape(selector), roles)
	case kind == "clients":
		return cmp.Or(checkTargets(Targets(selector), roles), checkServing(Targets(selector), roles))
	}

	err := checkTargets(Targets(selector), roles)
	var unknown unknownName
	if errors.As(err, &unknown) && !unknown.hasNear && hasTrait(kind, takesProcess) && processName.MatchString(selector) {
		return fmt.Errorf("%w; if it is a process, write %s:one:%s", err, kind, selector)
	}
	return err
}

// addLeader is the advice for a role without a leader. A built-in target that has none, such as RabbitMQ, does not accept the key.
const addLeader = `add the key "leader" to a role that is not a built-in target`

// checkTargets returns an error if a cluster with these roles has no such nodes.
func checkTargets(t Targets, roles harness.Roles) error {
	if t == Leader && !slices.ContainsFunc(roles, func(r harness.Role) bool { return r.HasLeader }) {
		return errors.New(`no role that the fault can select reports a leader; select a role by its name, or ` + addLeader)
	}
	if namesRegion(string(t), roles) {
		return nil
	}
	return checkTerms(t.named(), roles, targetWords)
}

// checkShape is checkTargets for a partition.
func checkShape(s Shape, roles harness.Roles) error {
	switch {
	case s == Leader:
		return checkTargets(Leader, roles)
	case slices.Contains(shapeWords, string(s)):
		return nil
	case s.groups() != nil:
		return checkTerms(slices.Concat(s.groups()...), roles, targetWords)
	case strings.Contains(string(s), "+"):
		return checkTargets(Targets(s), roles)
	}
	return checkTerm(string(s), roles, slices.Concat(shapeWords, []string{string(AllNodes)}))
}

func checkTerms(terms []string, roles harness.Roles, words []string) error {
	for i, text := range terms {
		if slices.Contains(terms[:i], text) {
			return fmt.Errorf("%s is listed twice", text)
		}
		if err := checkTerm(text, roles, words); err != nil {
			return err
		}
	}
	return nil
}

// checkTerm returns an error unless a term is a node, a role, or a role with one of the words.
func checkTerm(text string, roles harness.Roles, words []string) error {
	t := parseTerm(text, roles)
	least := 1
	if t.word == Minority || slices.Contains(innerShapes, t.word) {
		least = Shape(t.word).least()
	}

	switch {
	case t.role.Name == "" && slices.Contains(roles.Nodes(), text), t.role.Name == text:
		return nil
	case t.role.Name == "" && slices.Contains(words, text):
		return fmt.Errorf("in a list of nodes, %q needs a role, as in %s.%s", text, roles[0].Name, text)
	case t.role.Name == "":
		return newUnknownName(text, roles, words)
	case !slices.Contains(words, t.word):
		return prose.NoSuch("the role "+t.role.Name+" has no selector", t.word, words)
	case t.word == Leader && !t.role.HasLeader:
		return fmt.Errorf("the role %s does not report a leader; select %[1]s without .leader, or %s", t.role.Name, addLeader)
	case len(t.nodes) < least:
		return fmt.Errorf("the role %s has %s, but %q needs at least %d", t.role.Name, prose.Counted(len(t.nodes), "node"), t.word, least)
	}
	return nil
}

// checkServing returns an error if the targets name nodes to which no client connects.
func checkServing(t Targets, roles harness.Roles) error {
	for _, text := range t.named() {
		if node := parseTerm(text, roles).nodes[0]; !roles.Serves(node) {
			return fmt.Errorf("no client connects to the role %s; use partition to cut it off from the other roles", roles.Of(node).Name)
		}
	}
	return nil
}

// unknownName is the error for a name that is neither a role nor a node.
type unknownName struct {
	error
	hasNear bool // it suggests a role or a node
}

func newUnknownName(text string, roles harness.Roles, words []string) unknownName {
	var known []string
	for _, r := range roles {
		known = append(known, r.Name)
	}
	if name, _, hasWord := strings.Cut(text, "."); hasWord {
		return unknownName{prose.NoSuch("unknown role", name, known), true}
	}

	known = append(known, without(roles.Nodes(), known)...)
	if near := prose.Nearest(text, slices.Concat(known, words)); near != "" {
		return unknownName{fmt.Errorf("unknown role or node %q (did you mean %q?)", text, near), slices.Contains(known, near)}
	}
	return unknownName{prose.NoSuch("unknown role or node", text, known), false}
}
