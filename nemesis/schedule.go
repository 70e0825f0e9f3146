package nemesis

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

// maxSchedule is the size limit of a faults.jsonl in bytes, enough for hundreds of thousands of strikes. A schedule in
// YAML has a lower limit.
const maxSchedule = 64 << 20

// Line is one strike in a schedule: {at: 5s, for: 3s, fault: "partition:leader", lane: 0, seed: 7}.
type Line struct {
	At    time.Duration `yaml:"at"`              // since the start of the load
	When  string        `yaml:"when,omitempty"`  // counts instead of At: see [harness.Strike]
	For   time.Duration `yaml:"for"`             // until the heal
	Until string        `yaml:"until,omitempty"` // ends it early: see [harness.Strike]
	Fault string        `yaml:"fault"`
	Lane  int           `yaml:"lane,omitempty"` // from 0
	Seed  uint64        `yaml:"seed,omitempty"` // for the choices of the fault; 0: from the seed of the run
	// Optional skips the strike if the cluster cannot have the fault, instead of refusing the run.
	Optional bool `yaml:"optional,omitempty"`
	// Paced makes At the earliest start and For the longest duration: see [harness.Strike].
	Paced bool `yaml:"paced,omitempty"`
	// Leaderless omits the strike if the cluster names its leader.
	Leaderless bool `yaml:"leaderless,omitempty"`
	// Latest makes the strike Leaderless if its lane is not free by then.
	Latest time.Duration `yaml:"latest,omitempty"`
	// Strict makes At a lower bound, and the run inconclusive without the strike: see [AsWritten].
	Strict bool `yaml:"strict,omitempty"`
}

// AsWritten makes the lines of a file strict, unless they are optional or paced. It does not change a schedule that
// capsize has recorded, in which every line has a seed.
func AsWritten(lines []Line) []Line {
	if slices.ContainsFunc(lines, func(l Line) bool { return l.Seed == 0 }) {
		lines = slices.Clone(lines)
		for i, l := range lines {
			lines[i].Strict = !l.Optional && !l.Paced
		}
	}
	return lines
}

// strike returns the strike that a line describes.
func (l Line) strike(kinds []Kind) (harness.Strike, error) {
	switch {
	case l.At < 0:
		return harness.Strike{}, fmt.Errorf(`invalid time "at: %v": must be 0s (the start of the load) or later`, l.At)
	case l.For <= 0:
		return harness.Strike{}, fmt.Errorf(`invalid duration "for: %v": must be positive, such as 3s`, l.For)
	case l.Lane < 0 || l.Lane >= maxLanes:
		return harness.Strike{}, fmt.Errorf("invalid lane %d: lanes are numbered from 0 to %d", l.Lane, maxLanes-1)
	}
	when, err := parseWhen(l.When)
	if err != nil {
		return harness.Strike{}, err
	}
	until, err := parseWhen(l.Until)
	if err != nil {
		return harness.Strike{}, err
	}
	fault, err := Parse(kinds, l.Fault)
	return harness.Strike{
		At: l.At, When: when, For: l.For, Until: until, Fault: fault, Seed: l.Seed,
		Optional: l.Optional, Paced: l.Paced, Leaderless: l.Leaderless, Latest: l.Latest, Strict: l.Strict,
	}, err
}

func parseWhen(text string) (harness.Trigger, error) {
	if text == "" {
		return harness.Trigger{}, nil
	}
	return harness.ParseTrigger(text)
}

// ScheduleOf returns the strikes of each lane, ordered by time. Strikes of the same lane must not overlap.
func ScheduleOf(kinds []Kind, lines []Line) ([][]harness.Strike, error) {
	order := make([]int, len(lines))
	for i := range lines {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(lines[a].At, lines[b].At) })
	last := make(map[int]Line)
	schedule := [][]harness.Strike{} // not nil, which would mean that there is no schedule
	for _, i := range order {
		line := lines[i]
		strike, err := line.strike(kinds)
		if before, ok := last[line.Lane]; err == nil && ok && !line.Paced && line.At-before.At < before.For {
			err = fmt.Errorf("the fault %s starts at %v, while %s (start %v, duration %v) is still active in lane %d: "+
				"move one of the two faults to a different lane",
				line.Fault, line.At, before.Fault, before.At, before.For, line.Lane)
		}
		if err != nil {
			return nil, yamlfile.ItemError{Index: i, Err: fmt.Errorf("schedule entry %d: %w", i+1, err)}
		}
		last[line.Lane] = line
		schedule = appendStrike(schedule, line.Lane, strike)
	}
	return schedule, nil
}

func appendStrike(schedule [][]harness.Strike, lane int, strike harness.Strike) [][]harness.Strike {
	for len(schedule) <= lane {
		schedule = append(schedule, nil)
	}
	schedule[lane] = append(schedule[lane], strike)
	return schedule
}

// ReadSchedule reads either the faults.jsonl of a run, to repeat its strikes with the same choices, or a list of [Line]
// in YAML or JSON. Errors contain the name.
func ReadSchedule(kinds []Kind, r io.Reader, name string) ([][]harness.Strike, error) {
	data, err := history.ReadText(io.LimitReader(r, maxSchedule+1), name)
	if err != nil {
		return nil, err
	}
	if len(data) > maxSchedule {
		return nil, fmt.Errorf("%s is too large for a schedule: the limit is %d MB", name, maxSchedule>>20)
	}
	text := bytes.TrimSpace(data)
	switch {
	case len(text) == 0:
		return nil, fmt.Errorf("%s is empty: %s", name, scheduleHint)
	case text[0] == '{' && !bareKey.Match(text):
		return readRecorded(kinds, data, name)
	}
	return readWritten(kinds, data, name)
}

const (
	exampleLine  = `{at: 5s, for: 3s, fault: "partition:leader"}`
	scheduleHint = `expected a run's faults.jsonl, or a YAML list with entries such as - ` + exampleLine
)

// bareKey matches the start of a mapping that is YAML and not JSON.
var bareKey = regexp.MustCompile(`^\{\s*[a-z]`)

// readRecorded reads faults.jsonl. It returns the strikes as they were planned, not as they happened, and accepts
// overlapping ones.
func readRecorded(kinds []Kind, data []byte, name string) ([][]harness.Strike, error) {
	recorded, err := history.ReadStrikes(data, name)
	if err != nil {
		return nil, err
	}
	if len(recorded) == 0 {
		return nil, fmt.Errorf("%s contains no complete line: %s", name, scheduleHint)
	}
	slices.SortStableFunc(recorded, func(a, b history.Strike) int { return cmp.Compare(a.PlannedAt, b.PlannedAt) })
	var schedule [][]harness.Strike
	for i, line := range Exactly(recorded) {
		strike, err := line.strike(kinds)
		if err != nil {
			return nil, fmt.Errorf("%s: invalid fault with ID %d: %w", name, recorded[i].ID, err)
		}
		schedule = appendStrike(schedule, line.Lane, strike)
	}
	return schedule, nil
}

// readWritten reads a list of lines.
func readWritten(kinds []Kind, data []byte, name string) ([][]harness.Strike, error) {
	if err := yamlfile.CheckSize(name, int64(len(data))); err != nil {
		return nil, err
	}
	list, err := yamlfile.Parse(name, data)
	if err != nil {
		return nil, err
	}
	if list == nil {
		return nil, fmt.Errorf("%s is empty: %s", name, scheduleHint)
	}

	lines, err := yamlfile.DecodeList[Line](name, list, exampleLine)
	if err != nil {
		return nil, err
	}
	schedule, err := ScheduleOf(kinds, AsWritten(lines))
	return schedule, yamlfile.Locate(name, list, err)
}
