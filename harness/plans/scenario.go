package plans

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/scenario"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
	"github.com/capsize-dev/capsize/nemesis"
)

// Steps are the lines of a scenario: see [harness.Scenario].
type Steps []string

// commands returns what a user has to trust.
func (s Steps) commands() (lines []string) {
	steps, _ := scenario.Parse(s) // invalid ones never run
	for _, step := range steps {
		if step.Kind == scenario.Command {
			lines = append(lines, "step in "+step.Nodes+": "+step.Name)
		}
	}
	return lines
}

// steps reads a scenario, and checks its syntax.
func (f planFile) steps(list *yaml.Node) (steps Steps, err error) {
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 {
		return nil, f.errorf(list, "a scenario is a list of steps").
			Try(`write one on each line, as in "- write x 1 on n1"`)
	}
	for _, item := range list.Content {
		text, isText := stepText(item)
		if !isText {
			return nil, f.errorf(item, "a step must be text, not %s", yamlfile.Describe(item)).
				Try("put the whole step in single quotes")
		}
		steps = append(steps, text)
	}
	_, err = scenario.Parse(steps)
	return steps, f.locateStep(list, err)
}

// stepText undoes YAML's reading of "in n1: COMMAND" as a mapping.
func stepText(item *yaml.Node) (text string, isText bool) {
	if item.Kind == yaml.MappingNode && len(item.Content) == 2 && item.Style&yaml.FlowStyle == 0 {
		key, value := item.Content[0], item.Content[1]
		separator := ": "
		if !strings.Contains(key.Value, " ") { // "kill: leader"
			separator = ":"
		}
		return key.Value + separator + strings.TrimSpace(value.Value), value.Kind == yaml.ScalarNode && !hasTag(value)
	}
	return strings.TrimSpace(item.Value), item.Kind == yaml.ScalarNode
}

// locateStep adds the line to a [scenario.Error] about a list, which may be nil.
func (f planFile) locateStep(list *yaml.Node, err error) error {
	mistake, isOfStep := errors.AsType[scenario.Error](err)
	if !isOfStep {
		return err
	}
	located, _ := errors.AsType[advice.Error](err) // for what it advises
	located.Err = advice.Refuse("%v", mistake).Err
	if list != nil && mistake.Index < len(list.Content) {
		located.Err = f.errorf(list.Content[mistake.Index], "%v", mistake).Err
	}
	return located
}

// addScenario sets the scenario of a test, and refuses a step that the test cannot perform.
func (c Parts) addScenario(p Plan, test *harness.Test) error {
	if p.Nemesis != "" || p.Schedule != nil || p.ScheduleFile != "" {
		return advice.Refuse("a scenario cannot be combined with %s or %s, because its steps inject the faults",
			c.key("nemesis"), c.key("schedule")).Try("remove one of them")
	}
	test.Plan = scenario.Name
	test.Scenario = harness.Scenario{
		Steps: p.Scenario,
		Fault: func(name string) (harness.Fault, error) { return nemesis.Parse(c.Faults, name) },
	}

	_, err := harness.Plan(*test)
	if err == nil {
		err = cmp.Or(p.checkCommandsOfSteps(), c.supportsFaults(*test))
	}
	var list *yaml.Node
	if err != nil && p.File != "" {
		text, _ := readText(p.File) // without the file, there is no line to name
		if root, _ := planFile(p.File).parse(text); root != nil {
			list = valueOf(root, "scenario")
		}
	}
	return planFile(p.File).locateStep(list, err)
}

// checkCommandsOfSteps refuses the commands that only a user's own server can have.
func (p Plan) checkCommandsOfSteps() error {
	steps, err := scenario.Parse(p.Scenario)
	for i, s := range steps {
		switch word := invariant.FirstWord(s.Name); {
		case s.Kind != scenario.Command || p.IsProgram():
			continue
		case p.Runtime == harness.VirtualRuntime:
			err = errors.New("a simulated built-in target has no shell; use the native runtime or containers")
		case len(word) > 1 && word == strings.ToUpper(word):
			err = errors.New("a built-in target takes no request template; use a shell command, such as its own client")
		default:
			continue
		}
		return scenario.Error{Index: i, Text: s.Text, Err: err}
	}
	return err
}

// ofStep names the step in a refusal of a strike, if that belongs to a scenario.
func ofStep(s harness.Strike, test harness.Test, refusal advice.Error) advice.Error {
	if s.Step > 0 {
		refusal.Err = scenario.Error{Index: s.Step - 1, Text: test.Scenario.Steps[s.Step-1], Err: refusal.Err}
	}
	return refusal
}

// LongestLoad returns how long the load of a complete plan can last.
func (p Plan) LongestLoad() time.Duration {
	longest := p.TimeLimit
	steps, _ := scenario.Parse(p.Scenario) // invalid ones never run
	for _, s := range steps {
		longest += s.Duration + s.Within + p.TimeLimit
	}
	return longest
}

// usualStepLimit is how long a step may wait. It is long enough for a slow election, and costs nothing if none fails.
const usualStepLimit = time.Minute

// withScenarioDefaults chooses a workload that has the operations of the steps, preferably the usual one.
func (c Parts) withScenarioDefaults(p, usual Plan, target harness.Target) Plan {
	const failovers = 4
	about := harness.AboutOf(target)
	usual.TimeLimit = max(usualStepLimit, failovers*about.Failover, about.Startup*2)
	usual.Interval, usual.FaultDuration = 0, 0

	steps, _ := scenario.Parse(p.Scenario) // the test reports the error
	for _, name := range append([]string{usual.Workload}, c.ServedBy(target)...) {
		w, _ := c.Workload(name)
		isLacking := func(s scenario.Step) bool {
			isRequest := about.Application != nil && about.Application.HasRequest(s.Name)
			return s.Kind == scenario.Operate && !isRequest && !slices.Contains(w.Kinds, s.Name)
		}
		if !slices.ContainsFunc(steps, isLacking) {
			usual.Workload = name
			break
		}
	}
	return usual
}

// withoutSteps returns the plans that lack one step each, the last first.
func (p Plan) withoutSteps() (all []Smaller) {
	for i := range slices.Backward(p.Scenario) {
		if q := p; len(p.Scenario) > 1 {
			q.Scenario = slices.Delete(slices.Clone(p.Scenario), i, i+1)
			all = append(all, Smaller{q, "without step " + strconv.Itoa(i+1)})
		}
	}
	return all
}
