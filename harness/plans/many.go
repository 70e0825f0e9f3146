package plans

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
	"github.com/capsize-dev/capsize/nemesis"
)

// Repeated is a plan to run with one seed after the other.
type Repeated struct {
	Plan
	Seldom bool // it needs less time than the others
	Added  bool // no file has it, but it finds a known bug that the others may not find
	// Published is set for a test of an entry of the list "bugs". An entry that was never found has no test, and its Plan is empty.
	Published *PublishedTest
}

// many is the content of a plan for many runs: each target with each workload, each of the faults and each of the
// settings. A list that is missing has one entry, which is what the target recommends.
type many struct {
	targets   []string
	named     *yaml.Node // where the file has the targets
	workloads []string
	faults    []string
	settings  []Plan
	bugs      []bugEntry
	hasRoles  bool // then the faults are checked when a plan is resolved, because they may name roles
	common    Plan // the other keys, which are those of a plan for one run
	flags     Plan // they override all of these, except in the tests of published bugs
}

// ReadMany reads plans for many runs. Without any, there is one for each target that needs no containers.
func (c Parts) ReadMany(paths []string) ([]Repeated, error) { return c.ReadManyUnder(Plan{}, paths) }

// ReadManyUnder is [Parts.ReadMany] with keys that override those of the files, as flags do.
func (c Parts) ReadManyUnder(flags Plan, paths []string) ([]Repeated, error) {
	if len(paths) == 0 {
		m := many{flags: flags}
		for _, t := range c.Targets {
			if Runtimes(t)[0] == harness.LocalRuntime {
				m.targets = append(m.targets, t.Name())
			}
		}
		return c.combine(m), nil
	}
	var files []many
	snapshot := new(compose.Snapshot) // any setting or bug may name a Compose project
	tests := 0.0                      // the product of four lengths can overflow an integer
	for _, path := range paths {
		text, err := readText(path)
		if err != nil {
			return nil, err
		}
		m, err := c.parseMany(text, path)
		if err != nil {
			return nil, err
		}
		m.common.Snapshot = snapshot
		m.flags = flags
		if slices.Contains(m.common.Compose, path) {
			snapshot.Add(path, text)
		}
		files = append(files, m)
		if tests += m.combinations(); tests > maxTests {
			return nil, advice.Refuse("%s: too many tests (%s, but the limit is %s)", path, testCount(tests), prose.Number(maxTests)).
				Try("shorten the lists: each combination of target, workload, faults and settings is a test")
		}
	}
	var all []Repeated
	for _, m := range files {
		all = append(all, c.combine(m)...)
	}
	return all, nil
}

// maxTests is how many combinations the plans of a nightly run may have together.
const maxTests = 20_000

// combinations returns how many plans the lists make.
func (m many) combinations() float64 {
	product := max(1, 2*float64(len(m.bugs)))
	for _, length := range []int{len(m.targets), len(m.workloads), len(m.faults), len(m.settings)} {
		product *= float64(max(length, 1))
	}
	return product
}

func testCount(tests float64) string {
	if tests > math.MaxInt32 {
		return fmt.Sprintf("%.3g", tests)
	}
	return prose.Number(int(tests))
}

// parseMany parses one plan for many runs.
func (c Parts) parseMany(text []byte, path string) (many, error) {
	m, file := many{common: Plan{File: path}}, planFile(path)
	if isCompose(text) {
		m.common.Compose = []string{path}
		return m, nil
	}
	root, err := file.parse(text)
	if err != nil {
		return m, err
	}

	m.hasRoles = hasRoles(root)
	err = file.eachPlanKey(root, func(key, value *yaml.Node) error { return c.readKey(file, &m, key, value) })
	switch {
	case err == nil && m.bugs != nil && m.named == nil && m.workloads == nil && m.faults == nil && m.settings == nil:
	case err == nil && m.bugs != nil:
		err = file.errorf(valueOf(root, "bugs"), "a plan that lists bugs cannot also have a target, workload, faults or settings of its own").
			Try("move that key into each bug, or into a separate plan")
	case err != nil || m.named == nil:
	case !m.common.IsProgram():
		_, err = file.list(m.named, func(name string) error { _, err := c.Target(name); return err })
	case m.named.Kind == yaml.SequenceNode:
		err = file.errorf(m.named, "a plan that runs a server program cannot also list targets").Try("list the targets in a separate plan")
	}
	return m, err
}

// readKey reads a key of a plan for many runs.
func (c Parts) readKey(file planFile, m *many, key, value *yaml.Node) (err error) {
	switch canonicalName(key.Value) {
	case "target":
		m.named = value
		m.targets, err = file.list(value, anyWord)
	case "workload":
		m.workloads, err = file.list(value, func(name string) error { _, err := c.Workload(name); return err })
	case "nemesis":
		m.faults, err = file.list(value, func(text string) error {
			if m.hasRoles {
				return nil
			}
			_, err := nemesis.ParsePlan(c.Faults, text, 0, 0)
			return err
		})
	case "bugs":
		m.bugs, err = c.readBugs(file, value)
	case "settings":
		m.settings, err = file.settings(value)
	default:
		err = file.setting(&m.common, key, value, keysOfMany...)
	}
	return err
}

// settings reads the list "settings", each item of which has keys of a plan for one run.
func (f planFile) settings(list *yaml.Node) ([]Plan, error) {
	const example = "settings: [{nodes: 3}, {nodes: 5}]"
	if list.Kind != yaml.SequenceNode {
		return nil, f.errorf(list, "expected a list, such as %s", example)
	}
	if len(list.Content) > maxTests { // each one becomes a Plan, which is far larger than its text
		return nil, f.errorf(list, "too many settings (%s, but the limit is %s tests)", prose.Number(len(list.Content)),
			prose.Number(maxTests))
	}

	var all []Plan
	for _, item := range list.Content {
		if item.Kind != yaml.MappingNode && !yamlfile.IsNull(item) {
			return nil, f.errorf(item, "a setting must be key-value pairs, not %s", yamlfile.Describe(item)).Try(example)
		}
		var setting Plan
		if err := f.eachPlanKey(item, func(key, value *yaml.Node) error { return f.setting(&setting, key, value) }); err != nil {
			return nil, err
		}
		all = append(all, setting)
	}
	return all, nil
}

// combine returns a plan for each combination of the lists.
func (c Parts) combine(m many) []Repeated {
	if m.bugs != nil {
		return testsOfBugs(m.bugs, m.common)
	}

	if m.flags.Workload != "" {
		m.workloads = nil
	}
	if m.flags.saysFaults() {
		m.faults = nil
	}

	var all []Repeated
	for _, target := range orRecommended(m.targets) {
		first := len(all)
		for _, workload := range orRecommended(m.workloads) {
			for _, faults := range orRecommended(m.faults) {
				for _, setting := range orRecommended(m.settings) {
					p := setting.Under(Plan{Target: target, Workload: workload, Nemesis: faults}).Under(m.common)
					all = append(all, c.searching(m.flags.Under(p))...)
				}
			}
		}
		all = append(all, c.finding(all[first:], m.common)...)
	}
	return all
}

// orRecommended returns the list, or a list of one zero value, which stands for what the target recommends.
func orRecommended[T any](list []T) []T {
	if len(list) == 0 {
		return make([]T, 1)
	}
	return list
}

// searching returns what to repeat for a plan. If it says neither where the nodes run nor what strikes them, they are
// simulated where that is possible: each seed of a swarm searches in another place, and a plain test shows what users
// will see. What a known bug needs is recommended, and how fast a system is shows only in real time.
func (c Parts) searching(p Plan) []Repeated {
	p.Seed, p.Schedule = cmp.Or(p.Seed, new(uint64(1))), nemesis.AsWritten(p.Schedule)
	target, err := c.TargetOf(p)
	if err != nil { // whoever completes the plan gets it
		return []Repeated{{Plan: p}}
	}
	p.Target = target.Name()
	simulate := p.Runtime == ""
	if _, builds := target.(harness.Builder); builds { // that needs Linux and the go command, so the plan has to ask for it
		simulate = p.Runtime == harness.VirtualRuntime
	}
	if !simulate || p.constrainsFaults() || !slices.Contains(Runtimes(target), harness.VirtualRuntime) {
		return []Repeated{{Plan: p}}
	}
	p.Runtime = harness.VirtualRuntime
	if !p.leavesFaultsOpen(target) {
		return []Repeated{{Plan: p}}
	}
	swarm := p
	swarm.Nemesis = nemesis.SwarmName
	plain := p.Under(Plan{Nemesis: p.searchFaults(target), Rate: 200, TimeLimit: searchTimeLimit(target, 10*time.Second)})
	return []Repeated{{Plan: swarm}, {Plan: plain, Seldom: true}}
}

// Broadest returns the widest search for a target with a full name. A real server is simulated if it can be and canSimulate, which is
// called only then, says that this machine can do so. Otherwise the search runs in the target's usual runtime.
func (c Parts) Broadest(name string, flags Plan, canSimulate func() bool) ([]Repeated, error) {
	target, err := c.Target(name)
	if err != nil {
		return nil, err
	}
	m := many{targets: []string{target.Name()}, flags: flags}
	if _, isServer := target.(harness.Builder); !isServer {
		return c.combine(m), nil
	}

	recommended := Plan{Target: target.Name(), Seed: new(uint64(1))}
	swarm := recommended
	swarm.Nemesis = nemesis.SwarmName
	recommended, swarm = flags.Under(recommended), flags.Under(swarm)
	if swarm.Runtime == "" && slices.Contains(Runtimes(target), harness.VirtualRuntime) && canSimulate() {
		swarm.Runtime = harness.VirtualRuntime
	}
	if swarm.Runtime == harness.VirtualRuntime || flags.saysFaults() {
		return []Repeated{{Plan: swarm}}, nil
	}
	// Real time allows few runs, so some go to the faults that are known to matter for the target.
	return []Repeated{{Plan: swarm}, {Plan: recommended, Seldom: true}}, nil
}

// finding returns the plan that finds the planted bug of a target, if it has one that its other plans may be unable to
// find. A file for several targets seldom has the workload and the faults that each bug needs. Who expects a violation
// knows what shows it.
func (c Parts) finding(others []Repeated, common Plan) []Repeated {
	target, _ := c.TargetOf(others[0].Plan)
	if harness.AboutOf(target).Bug == "" || others[0].ListsFaults() || common.Expect != "" {
		return nil
	}
	found := c.searching(Plan{Target: target.Name(), Runtime: common.Runtime, Image: common.Image, StartTimeout: common.StartTimeout})[0]
	wanted, _, _ := c.complete(found.Plan)
	if slices.ContainsFunc(others, func(r Repeated) bool {
		p, _, _ := c.complete(r.Plan)
		return p.Workload == wanted.Workload && p.Nemesis == wanted.Nemesis
	}) {
		return nil
	}
	found.Added = true
	return []Repeated{found}
}
