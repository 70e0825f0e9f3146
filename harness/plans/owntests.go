package plans

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

// TestCommand is one of a Compose project's own tests, in one service.
type TestCommand struct {
	// Name is KIND_WORDS or TEMPLATE/KIND_WORDS. The kind, such as parallel_driver, says when the command runs.
	Name    string
	Service string
	// Line is for [ParseCommand]. It is "" for a singleton driver that is the service's own program.
	Line string
}

func (c TestCommand) name() testcommand.Name { return testcommand.Name(c.Name) }

// isInLayout reports whether the command only runs the file that an inspection would find.
func (c TestCommand) isInLayout() bool { return c.Line == Command{c.name().InLayout()}.String() }

// TestCommands is a mapping in a plan file.
type TestCommands []TestCommand

// MarshalYAML writes each command as NAME: {SERVICE: LINE}, with all its services together.
func (t TestCommands) MarshalYAML() (any, error) {
	all := &yaml.Node{Kind: yaml.MappingNode}
	for _, c := range t {
		if valueOf(all, c.Name) == nil {
			all.Content = append(all.Content, textNode(c.Name), &yaml.Node{Kind: yaml.MappingNode})
		}
		line := textNode(c.Line)
		if c.Line != "" && !c.isInLayout() {
			line.Style = yaml.LiteralStyle // which is never wrapped, so that no backslash moves to the end of a line
		}
		services := valueOf(all, c.Name)
		services.Content = append(services.Content, textNode(c.Service), line)
	}
	return all, nil
}

// commands returns what a user has to trust beyond the project, whose images have the files of the layout.
func (t TestCommands) commands() (lines []string) {
	for _, c := range t {
		if c.Line != "" && !c.isInLayout() {
			lines = append(lines, "test in "+c.Service+": "+c.Line)
		}
	}
	return lines
}

// ClientKey returns a key of the plan that describes capsize's own clients or checks, or "". Tests replace those.
func (p Plan) ClientKey() string {
	withTests := []string{"compose", "omit", "members", "wait_for", "data", "build", "failover", "tests"}
	for _, key := range keysThat(plankey.Program) {
		if key.IsSetIn(&p) && !slices.Contains(withTests, key.Name) {
			return key.Name
		}
	}
	return ""
}

// AllowsTests reports whether an inspection may make the test commands that it finds the workload. A plan rules that out if it asks for
// capsize's own clients, or if Given has the key "tests".
func (p Plan) AllowsTests() bool {
	return p.ClientKey() == "" && (p.Workload == testcommand.Workload || p.Workload+p.Require == "") && !p.Given["tests"]
}

const testExample = `write each test like this: parallel_driver_orders: {client: "python3 order.py"}`

// testName allows any name of a file that fits into a line of a report.
var testName = regexp.MustCompile(`^([^/\pC]{1,100}/)?[^/\pC]{1,150}$`)

// tests reads the mapping from the name of each test to its services and their commands.
func (f planFile) tests(value *yaml.Node) (all TestCommands, err error) {
	if value.Kind != yaml.MappingNode || len(value.Content) == 0 {
		return nil, f.errorf(value, "tests must map the name of each test to a service with a command").Try(testExample)
	}
	err = f.eachKey(value, func(name, services *yaml.Node) error {
		switch {
		case !testName.MatchString(name.Value):
			return f.errorf(name, "invalid name %q for a test: must be NAME or TEMPLATE/NAME, on one line", name.Value).Try(testExample)
		case testcommand.Name(name.Value).Kind() == "":
			return f.errorf(name, "the name of the test %q does not say when it runs", name.Value).Try("begin it with " + kindPrefixes())
		case services.Kind != yaml.MappingNode || len(services.Content) == 0:
			return f.errorf(name, "the test %q needs a service with a command", name.Value).Try(testExample)
		}
		return f.eachKey(services, func(service, line *yaml.Node) error {
			c := TestCommand{Name: name.Value, Service: service.Value}
			err := f.testLine(&c, line)
			all = append(all, c)
			return err
		})
	})
	return all, err
}

func kindPrefixes() string {
	var prefixes []string
	for _, kind := range testcommand.Kinds {
		prefixes = append(prefixes, string(kind)+"_")
	}
	return prose.Or(prefixes)
}

func (f planFile) testLine(c *TestCommand, value *yaml.Node) error {
	// Otherwise "[ -f x ]" would silently lose its brackets, and "! grep" its negation.
	if value.Kind != yaml.ScalarNode || hasTag(value) {
		return f.errorf(value, "the test %q must be one command line", c.Name).Try("put the command in quotes, or on the lines below a |")
	}
	if !yamlfile.IsNull(value) {
		c.Line = strings.TrimSpace(value.Value)
	}
	if c.Line != "" {
		_, err := f.command(value)
		return err
	}
	if c.name().Kind() != testcommand.Singleton {
		return f.errorf(value, "the test %q has no command for %s; only a singleton driver can be a service's own program", c.Name, c.Service).
			Try("add the command, and put it in quotes if it has a comma")
	}
	return nil
}

// withoutTests returns the plans that lack one of the commands of the load, as long as its template has another driver.
func (p Plan) withoutTests() (all []Smaller) {
	var tried []string
	for _, c := range p.Tests {
		q := p
		q.Tests = slices.DeleteFunc(slices.Clone(p.Tests), func(other TestCommand) bool { return other.Name == c.Name })
		drivesInstead := func(other TestCommand) bool {
			return other.name().Template() == c.name().Template() && other.name().Kind().IsDriver()
		}
		if c.name().Kind().IsLoad() && slices.ContainsFunc(q.Tests, drivesInstead) && !slices.Contains(tried, c.Name) {
			all = append(all, Smaller{q, fmt.Sprint("without ", c.Name)})
			tried = append(tried, c.Name)
		}
	}
	return all
}

// boldestOfTests keeps the load and the times of the faults, because a driver may do nothing of interest in its first seconds.
func (p Plan) boldestOfTests(res harness.Results) []Smaller {
	if len(res.Findings) == 0 {
		return nil
	}
	cut := p.until(max(res.Findings[0].At, 0) + afterFaults)
	var all []Smaller
	if injected := cut.upToFailure(res); len(injected.Schedule) > 1 {
		all = append(all, Smaller{injected.onlyLastFault(), "only the last fault"})
	}
	if cut.TimeLimit < p.TimeLimit {
		all = append(all, Smaller{cut, "stop after the violation"})
	}
	return all
}
