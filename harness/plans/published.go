package plans

import (
	"cmp"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// PublishedTest says which test of a published bug a [Repeated] plan is.
type PublishedTest struct {
	Bug   nights.PublishedBug
	Fixed bool // the plan is for the target without the bug
	Runs  int
}

// bugEntry is an entry of the list "bugs": a plan for one run, and what it is to find.
type bugEntry struct {
	nights.PublishedBug
	plan Plan
	runs int
}

const (
	defaultBugRuns = 10
	maxBugRuns     = 10_000
	bugExample     = "{bug: db#12, target: db@1.0, fixed: db@1.1, anomalies: [stale read], nemesis: kill}"
)

// keysOfBug are the keys of an entry besides those of a plan for one run.
//
//   - bug is a unique name, link is the address of its report, and symptom describes it in a few words.
//   - fixed is a target without the bug. The same plan runs there, and any violation is then a failure.
//   - anomalies names the findings that show the bug. The bug is found if one run of the plan's target has such a finding.
//   - runs is the number of runs on each of the two targets.
//   - not_found says why the bug could not be found. Such an entry is listed in scoreboard.md, but has no runs.
//
// An entry needs bug, target, and either anomalies or not_found.
var keysOfBug = []string{"bug", "link", "symptom", "fixed", "anomalies", "runs", "not_found"}

func (c Parts) readBugs(file planFile, list *yaml.Node) ([]bugEntry, error) {
	if list.Kind != yaml.SequenceNode || len(list.Content) == 0 || len(list.Content) > maxTests {
		return nil, file.errorf(list, "expected a list of 1 to %d bugs, such as %s", maxTests, bugExample)
	}

	var entries []bugEntry
	seen := map[string]bool{}
	for _, item := range list.Content {
		entry, err := c.readBug(file, item)
		if err != nil {
			return nil, err
		}
		if seen[entry.Name] {
			return nil, file.errorf(item, "duplicate bug %q", entry.Name)
		}
		seen[entry.Name] = true
		entries = append(entries, entry)
	}
	return entries, nil
}

func (c Parts) readBug(file planFile, item *yaml.Node) (bugEntry, error) {
	e := bugEntry{runs: defaultBugRuns}
	if item.Kind != yaml.MappingNode {
		return e, file.errorf(item, "expected a bug, such as %s", bugExample)
	}
	if err := file.eachPlanKey(item, func(key, value *yaml.Node) error { return e.readKey(file, key, value) }); err != nil {
		return e, err
	}
	e.Target = e.plan.Target
	e.File = string(file)

	switch {
	case e.Name == "" || e.Target == "":
		return e, file.errorf(item, `a bug needs the keys "bug" and "target"`)
	case e.NotFound != "":
		return e, nil // its version need not exist here
	case len(e.Anomalies) == 0:
		return e, file.errorf(item, `%s needs "anomalies", the names of the findings that show it, or "not_found"`, e.Name)
	case e.plan.IsProgram():
		return e, file.errorf(item, "%s: a bug must name a target, and cannot run a command", e.Name)
	}
	for _, key := range []string{"target", "fixed"} {
		if name := valueOf(item, key); name != nil {
			if _, err := c.Target(name.Value); err != nil {
				return e, file.errorf(name, "%v", err)
			}
		}
	}
	return e, nil
}

func (e *bugEntry) readKey(file planFile, key, value *yaml.Node) (err error) {
	switch {
	case !slices.Contains(keysOfBug, key.Value):
		return file.setting(&e.plan, key, value, keysOfBug...)
	case key.Value == "anomalies":
		e.Anomalies, err = file.list(value, anyWord)
		return err
	case value.Kind != yaml.ScalarNode:
		return file.errorf(value, "%s must be a single value, not a list or a mapping", key.Value)
	case key.Value == "runs":
		if e.runs, err = strconv.Atoi(value.Value); err != nil || e.runs < 1 || e.runs > maxBugRuns {
			return file.errorf(value, "invalid value %q for runs: must be a number from 1 to %d", value.Value, maxBugRuns)
		}
		return nil
	}
	texts := map[string]*string{"bug": &e.Name, "link": &e.Link, "symptom": &e.Symptom, "fixed": &e.Fixed, "not_found": &e.NotFound}
	*texts[key.Value] = value.Value
	return nil
}

// testsOfBugs returns the same plan for the target with each bug and for the one without it.
func testsOfBugs(entries []bugEntry, common Plan) []Repeated {
	var all []Repeated
	for _, e := range entries {
		if e.NotFound != "" {
			all = append(all, Repeated{Published: &PublishedTest{Bug: e.PublishedBug}})
			continue
		}

		p := e.plan.Under(common)
		p.File = "" // no command can run one entry of the file
		p.Seed = cmp.Or(p.Seed, new(uint64(1)))
		all = append(all, Repeated{Plan: p, Published: &PublishedTest{Bug: e.PublishedBug, Runs: e.runs}})
		if e.Fixed != "" {
			p.Target = e.Fixed
			all = append(all, Repeated{Plan: p, Published: &PublishedTest{Bug: e.PublishedBug, Fixed: true, Runs: e.runs}})
		}
	}
	return all
}
