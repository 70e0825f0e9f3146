package aftermath

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Repetition is a log statement that a node did not have under load before the first fault, and kept repeating after the heal.
type Repetition struct {
	// Line is the first occurrence after the heal, and Count is the number since the fault began.
	Line  figure.LogLine
	Count int
	// Until is the time of the last occurrence, or 0 if it still repeated at the end.
	Until time.Duration

	isAlarming bool
}

// compareRepetitions puts the more telling one first, and nil last.
func compareRepetitions(a, b *Repetition) int {
	if a == nil || b == nil {
		return slice.TrueFirst(a != nil, b != nil)
	}
	return cmp.Or(slice.TrueFirst(a.isAlarming, b.isAlarming), slice.TrueFirst(a.Until == 0, b.Until == 0), cmp.Compare(b.Count, a.Count))
}

// statement has the occurrences of one log statement.
type statement struct {
	wasUsual    bool
	first       time.Duration
	count       int
	afterHeal   figure.LogLine
	activeTimes []time.Duration // after the heal, and at least a second apart, so that a burst counts once
	last        time.Duration
}

// minRepeats is how many separate occurrences show that a statement repeats.
const minRepeats = 3

// repetitionIn returns nil if no statement is new and persists.
func (p period) repetitionIn(in figure.Input, node string) (best *Repetition) {
	lines := figure.LogLines(in, node)
	mayBeCut := len(in.Logs[node]) >= figure.MaxLog
	if mayBeCut && !slices.ContainsFunc(lines, func(l figure.LogLine) bool { return l.HasTime && l.At < 0 }) {
		return nil // the baseline is missing
	}

	for _, s := range p.statementsIn(lines) {
		if s.wasUsual || len(s.activeTimes) < minRepeats || !s.lastsUntil(p.deadline) {
			continue
		}
		r := &Repetition{Line: s.afterHeal, Count: s.count, isAlarming: isAlarming(s.afterHeal)}
		if !s.lastsUntil(p.end) {
			r.Until = s.last
		}

		// A periodic statement may have missed a short baseline, and the final reads cause statements of their own.
		wouldBeInBaseline := s.longestPause()*minRepeats <= p.firstFault && s.first < in.Info.LastLoadTime()
		if (r.isAlarming || wouldBeInBaseline) && compareRepetitions(r, best) < 0 {
			best = r
		}
	}
	return best
}

// statementsIn returns the statements in the order of their first lines. It ignores the start of the cluster, during which services wait
// for each other with the same errors as after a fault.
func (p period) statementsIn(lines []figure.LogLine) (all []*statement) {
	byText := map[string]*statement{}
	for _, line := range lines {
		isBaseline := line.At >= 0 && line.At < p.firstFault-injectionTime
		if !line.HasTime || line.IsContinuation() || !isBaseline && (line.At < p.began || line.At > p.end) {
			continue
		}
		text := line.Statement()
		if byText[text] == nil {
			byText[text] = &statement{first: line.At}
			all = append(all, byText[text])
		}

		if isBaseline {
			byText[text].wasUsual = true
		} else {
			byText[text].add(line, p.healed)
		}
	}
	return all
}

// injectionTime is how long a fault may already have an effect before it is recorded as being in place.
const injectionTime = time.Second

func (s *statement) add(line figure.LogLine, healed time.Duration) {
	s.count++
	s.last = line.At
	if line.At < healed {
		return
	}

	if len(s.activeTimes) == 0 {
		s.afterHeal = line
	}
	if len(s.activeTimes) == 0 || line.At-s.activeTimes[len(s.activeTimes)-1] >= time.Second {
		s.activeTimes = append(s.activeTimes, line.At)
	}
}

func (s *statement) longestPause() (longest time.Duration) {
	for i, at := range s.activeTimes[1:] {
		longest = max(longest, at-s.activeTimes[i])
	}
	return longest
}

// lastsUntil allows for exponential backoff, whose next pause is twice as long.
func (s *statement) lastsUntil(moment time.Duration) bool { return s.last+2*s.longestPause() >= moment }

// complaint matches the usual words of an error in a log without levels.
var complaint = regexp.MustCompile(`(?i)error|exception|fail|refused|time[d ]*out|cannot|can't|could not|unable|unreachable|closed|broken`)

func isAlarming(line figure.LogLine) bool {
	return nodelog.LevelOf(line.Text) >= nodelog.Warning || complaint.MatchString(line.Message()) || figure.ErrorStatus.MatchString(line.Text)
}
