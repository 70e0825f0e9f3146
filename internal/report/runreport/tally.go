package runreport

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Calls is what happened to the reads or to the writes while the network was cut.
type Calls struct {
	NoAnswer *float64 `json:"no_answer"` // share of the clients' time
	Failed   *float64 `json:"failed"`    // share of the calls: less than of the time, as a client that waits makes no other call
	// The shares of the time on each side with an answer, and with a wrong one.
	Answered record.Sides `json:"answered"`
	Wrong    record.Sides `json:"wrong"`
}

// ClientTime adds up what happened to calls.
type ClientTime struct {
	time         [record.WrongAnswer + 1]time.Duration // by answer
	made, failed int
}

// SumClientTime adds up the times and the calls.
func SumClientTime(all ...ClientTime) (t ClientTime) {
	for _, o := range all {
		for i := range t.time {
			t.time[i] += o.time[i]
		}
		t.made, t.failed = t.made+o.made, t.failed+o.failed
	}
	return t
}

func (t ClientTime) total() time.Duration {
	return t.time[record.NoAnswer] + t.time[record.RightAnswer] + t.time[record.WrongAnswer]
}

// Share returns the share of the time with such an answer, or nil if there was no time.
func (t ClientTime) Share(a record.Answer) *float64 {
	all := t.total()
	if all == 0 {
		return nil
	}
	return new(float64(t.time[a]) / float64(all))
}

func (t ClientTime) answered() *float64 {
	if silent := t.Share(record.NoAnswer); silent != nil {
		return new(1 - *silent)
	}
	return nil
}

// CallsOf summarizes the time of the clients on both sides, the affected side first.
func CallsOf(sides [2]ClientTime) Calls {
	t := SumClientTime(sides[:]...)
	c := Calls{
		NoAnswer: t.Share(record.NoAnswer), Answered: record.Sides{Hit: sides[0].answered(), Others: sides[1].answered()},
		Wrong: record.Sides{Hit: sides[0].Share(record.WrongAnswer), Others: sides[1].Share(record.WrongAnswer)},
	}
	if t.made > 0 {
		c.Failed = new(float64(t.failed) / float64(t.made))
	}
	return c
}

// ClientTimeDuring returns what the clients' reads and writes came to during faults that do not overlap, or without any, during the whole load.
func ClientTimeDuring(in figure.Input, faults []record.FaultResult) (kinds [2][2]ClientTime) {
	if len(faults) == 0 {
		faults = []record.FaultResult{{}}
	}
	end := layout.Milliseconds(figure.LoadLength(in))
	for s := range in.Results.ClientTime(in.History, in.Info) {
		for i := range faults {
			f := &faults[i]
			from := layout.Duration(f.StartMS)
			if s.To < from {
				continue
			}
			to := layout.Duration(figure.HealTime(*f, end))
			if s.From >= to {
				continue
			}

			t := &kinds[kindOf(s.Call)][1]
			if slices.Contains(f.Nodes, s.Call.Node) {
				t = &kinds[kindOf(s.Call)][0]
			}
			t.time[s.Answer] += max(min(s.To, to)-max(s.From, from), 0)
			if beginsCall := s.From == s.Call.Call; beginsCall && s.From >= from {
				t.made++
				if !s.Call.Answered() {
					t.failed++
				}
			}
		}
	}
	return kinds
}

// kindOf returns 0 for a read, and 1 for a write.
func kindOf(p *history.Pair) int {
	if p.OnlyReads() {
		return 0
	}
	return 1
}
