package plans

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

// Check is a rule of the system under test, which becomes a [harness.Invariant].
type Check struct {
	Name    string
	Service string // of the Compose project; in another plan, a role, a node or "all"
	Text    string // a SQL query that must return no rows, or a command that must exit with 0
}

// Checks is a mapping in a plan file. Reports keep its order.
type Checks []Check

// MarshalYAML writes each check as NAME: {SERVICE: TEXT}.
func (c Checks) MarshalYAML() (any, error) {
	all := &yaml.Node{Kind: yaml.MappingNode}
	for _, check := range c {
		rule := textNode(check.Text)
		rule.Style = yaml.LiteralStyle // which is never wrapped, so that no backslash moves to the end of a line
		all.Content = append(all.Content, textNode(check.Name), &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{textNode(check.Service), rule}})
	}
	return all, nil
}

// commands returns what a user has to trust. A query can run programs too.
func (c Checks) commands() (lines []string) {
	for _, check := range c {
		lines = append(lines, "check in "+check.Service+": "+check.Text)
	}
	return lines
}

const (
	checkExample = `write each check like this: no negative stock: {db: "SELECT id FROM stock WHERE amount < 0"}`
	maxCheckName = 100
)

// checks reads the mapping from the name of each check to its service and its text.
func (f planFile) checks(value *yaml.Node) (all Checks, err error) {
	if yamlfile.IsNull(value) {
		return nil, nil
	}
	if value.Kind != yaml.MappingNode {
		return nil, f.errorf(value, "checks must map the name of each check to a service with a query or a command").Try(checkExample)
	}
	err = f.eachKey(value, func(name, described *yaml.Node) error {
		check, err := f.check(name, described)
		all = append(all, check)
		return err
	})
	return all, err
}

func (f planFile) check(name, described *yaml.Node) (Check, error) {
	isHidden := func(r rune) bool { return !unicode.IsPrint(r) }
	switch {
	case strings.TrimSpace(name.Value) == "" || utf8.RuneCountInString(name.Value) > maxCheckName || strings.ContainsFunc(name.Value, isHidden):
		return Check{}, f.errorf(name, "the name of a check must be one line of 1 to %d characters", maxCheckName).Try(checkExample)
	case described.Kind != yaml.MappingNode || len(described.Content) == 0 || described.Content[0].Kind != yaml.ScalarNode:
		return Check{}, f.errorf(name, "the check %q needs a service with a query or a command", name.Value).Try(checkExample)
	case len(described.Content) > 2 && yamlfile.IsNull(described.Content[3]):
		return Check{}, f.errorf(described.Content[2], "YAML has split the check %q at a comma", name.Value).Try("put its query or command in quotes")
	case len(described.Content) > 2:
		return Check{}, f.errorf(described.Content[2], "the check %q has more than one service", name.Value).Try("write a check for each service")
	}

	text, err := f.checkText(name.Value, described.Content[1])
	return Check{Name: name.Value, Service: described.Content[0].Value, Text: text}, err
}

func (f planFile) checkText(name string, value *yaml.Node) (string, error) {
	// Otherwise "[ -f x ]" would silently lose its brackets, and "! grep" its negation.
	const quoteIt = "put the query or the command in quotes, or on the lines below a |"
	if value.Kind != yaml.ScalarNode {
		return "", f.errorf(value, "the check %q must be one query or command, not %s", name, yamlfile.Describe(value)).Try(quoteIt)
	}
	if hasTag(value) {
		return "", f.errorf(value, "YAML reads the ! in the check %q as a tag", name).Try(quoteIt)
	}

	text := strings.TrimSpace(value.Value)
	switch word := invariant.FirstWord(text); {
	case value.Style == 0 && invariant.IsQuery(text) && strings.HasPrefix(value.LineComment, "#>"):
		return "", f.errorf(value, "YAML reads the #> in the check %q as the start of a comment", name).Try(quoteIt)
	case text == "" || yamlfile.IsNull(value):
		return "", f.errorf(value, "the check %q has no query or command", name).Try(checkExample)
	case word == http.MethodGet || word == http.MethodPost:
		return "", f.errorf(value, "the check %q is a request, but must be a SQL query or a command", name).
			Try("use a program of the service's image, such as curl --fail")
	case len(word) > 1 && word == strings.ToUpper(word) && !invariant.IsQuery(text):
		return "", f.errorf(value, "the check %q begins with %s, so it is not a query%s", name, word, prose.DidYouMean(word, invariant.QueryWords)).
			Try("begin a query with SELECT or WITH; if " + word + " is a program, write its path")
	}
	return text, nil
}

// validateChecks returns an error if a check has no service to run in.
func (p Plan) validateChecks() error {
	for _, check := range p.Checks {
		if err := p.validatePlaceholders(check); err != nil {
			return err
		}
	}
	if len(p.Checks) == 0 || !p.IsCompose() { // checkPlaces needs the number of nodes
		return nil
	}

	loaded, err := p.LoadCompose()
	if err != nil {
		return err
	}
	for _, check := range p.Checks {
		switch {
		case len(loaded.Project.Named(check.Service)) > 0:
		case slices.Contains(SplitNames(p.Omit), check.Service):
			return p.refuseCheck(check, "the check %q runs in %s, which is omitted", check.Name, check.Service).
				Try("start that service, or remove the check")
		default:
			return p.refuseCheck(check, "the check %q has an %v", check.Name,
				prose.NoSuch("unknown service", check.Service, loaded.Project.ServiceNames()))
		}
	}
	return nil
}

// checkPlaces returns an error if a check of a plan without a Compose project names none of the cluster's nodes.
func (p Plan) checkPlaces(roles harness.Roles) error {
	places := append([]string{faultname.All}, roles.Nodes()...)
	for _, role := range roles {
		places = append(places, role.Name)
	}
	for i := 0; len(roles) == 0 && i < p.Nodes; i++ {
		places = append(places, fmt.Sprintf("n%d", i+1))
	}
	for _, check := range p.Checks {
		if !p.IsCompose() && !slices.Contains(places, check.Service) {
			return p.refuseCheck(check, "the check %q has an %v", check.Name,
				prose.NoSuch("unknown node", check.Service, places))
		}
	}
	return nil
}

// RunsOn reports whether a check of a plan without a Compose project runs on a node of a role.
func (c Check) RunsOn(node, role string) bool {
	return c.Service == faultname.All || c.Service == node || c.Service == role
}

// untilLine begins the request for which a call waits.
var untilLine = regexp.MustCompile(`(?m)^\s*until\s`)

// validatePlaceholders returns an error if a check looks for values that the system never gets. The harness refuses unknown names.
func (p Plan) validatePlaceholders(check Check) error {
	sendsValue := func(text string) bool { return strings.Contains(text, "{value}") }
	for _, call := range p.Calls {
		name, requests, _ := strings.Cut(call, "=")
		name = strings.TrimSpace(name)
		beforeWait := untilLine.Split(requests, 2)[0]
		if slices.Contains(invariant.AcknowledgedCalls(check.Text), name) && !sendsValue(beforeWait) && !slices.ContainsFunc(p.Headers, sendsValue) {
			return p.refuseCheck(check, "the check %q uses {acknowledged:%s}, but %s sends no value", check.Name, name, name).
				Try("put {value} into a request of " + name + ", before any line with until")
		}
	}
	return nil
}

// refuseCheck returns an error that names the line of a check, if the plan's file has it.
func (p Plan) refuseCheck(check Check, format string, args ...any) advice.Error {
	f := planFile(p.File)
	text, _ := readText(p.File) // without the file, there is no line to name
	at, _ := f.parse(text)
	for _, key := range []string{"checks", check.Name} {
		if at == nil || at.Kind != yaml.MappingNode || valueOf(at, key) == nil {
			return advice.Refuse(format, args...)
		}
		at = valueOf(at, key)
	}
	return f.errorf(at, format, args...)
}
