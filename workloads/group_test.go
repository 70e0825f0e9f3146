package workloads_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/logs"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

// consumerGroup is the group of a logServer. Whenever a member joins, it gets all logs.
type consumerGroup struct {
	// resume may change the offset at which a new member starts.
	resume func(committed int64) int64

	owner     *logClient
	keys      []string
	positions map[string]int64
	committed map[string]int64
	polls     int
}

func (c *logClient) JoinGroup(_ context.Context, keys []string) error {
	g := &c.server.group
	return c.serve(logs.Subscribe, func() {
		if g.committed == nil {
			g.committed = map[string]int64{}
		}
		c.isMember = true
		g.owner = c
		g.keys = keys
		g.positions = map[string]int64{}
		for key, offset := range g.committed {
			if g.resume != nil {
				offset = g.resume(offset)
			}
			g.positions[key] = offset
		}
	})
}

func (c *logClient) PollGroup(_ context.Context, limit int) (key string, records [][2]int64, err error) {
	if !c.isMember {
		return "", nil, errors.New("not a member")
	}
	g := &c.server.group
	err = c.serve(logs.Poll, func() {
		if g.owner != c {
			return
		}
		g.polls++
		key = g.keys[g.polls%len(g.keys)]
		for _, r := range c.server.logs[key] {
			if r[0] >= g.positions[key] && len(records) < limit {
				records = append(records, r)
				g.positions[key] = r[0] + 1
			}
		}
	})
	return key, records, err
}

func (c *logClient) Commit(_ context.Context, key string, next int64) (err error) {
	g := &c.server.group
	isFenced := false
	err = c.serve(logs.Commit, func() {
		isFenced = g.owner != c
		if !isFenced {
			g.committed[key] = next
		}
	})
	if isFenced {
		return harness.ErrAborted
	}
	return err
}

func TestAMemberWhoseClientWasReplacedJoinsAgain(t *testing.T) {
	w := workloads.ConsumerGroup()
	calls, _ := w.New(harness.Load{Nodes: []string{"n1"}, Workers: 2})
	var made []string
	for _, outcome := range []history.Type{history.OK, history.Fail, history.Fail, history.OK, history.Info, history.OK} {
		call, _ := calls.Next(harness.Ask{Worker: 1, Rand: rand.New(rand.NewPCG(1, 1))})
		calls.(harness.Observer).Observe(1, call, history.Op{Type: outcome})
		made = append(made, call.F)
	}
	if want := []string{"subscribe", "poll", "poll", "subscribe", "poll", "subscribe"}; !slices.Equal(made, want) {
		t.Errorf("got %q, want %q", made, want)
	}
}

func TestOnlyNewRecordsKeepTheFinalDrainGoing(t *testing.T) {
	const deadline = 5 * time.Minute
	for name, c := range map[string]struct {
		offsetAt  func(now time.Duration) int64
		isStalled bool
	}{
		"repeated records": {func(now time.Duration) int64 { return int64(now/time.Second) % 5 }, true},
		"new records":      {func(now time.Duration) int64 { return int64(now / time.Second) }, false},
		"older new ones":   {func(now time.Duration) int64 { return int64((deadline - now) / time.Second) }, false},
	} {
		_, final := workloads.ConsumerGroup().New(harness.Load{Nodes: []string{"n1"}, Workers: 2})
		var now time.Duration
		for ; now < deadline; now += time.Second {
			call, hasNext := final.Next(harness.Ask{Worker: 1, Now: now})
			if !hasNext {
				break
			}
			completion := history.Op{Type: history.OK}
			if call.F == logs.Poll {
				records := []any{[]int64{c.offsetAt(now), 1}}
				completion.Value = []any{[]any{logs.Poll, []any{[]any{"k0", records}}}}
			}
			final.(harness.Observer).Observe(1, call, completion)
		}
		if c.isStalled && now > time.Minute || !c.isStalled && now < deadline {
			t.Errorf("%s: the drain ended after %v", name, now)
		}
	}
}

func TestAConsumerGroupMustResumeAtItsCommittedOffsets(t *testing.T) {
	test := harness.Test{Workload: workloads.ConsumerGroup(), Rate: 100, TimeLimit: 8 * logLoadTime}
	runLog(t, &logServer{}, test, harness.Valid)

	for want, resume := range map[string]func(int64) int64{
		logs.CommittedTwice:   func(committed int64) int64 { return committed - 1 },
		consistency.LostWrite: func(committed int64) int64 { return committed + 5 },
	} {
		res := runLog(t, &logServer{group: consumerGroup{resume: resume}}, test, harness.Invalid)
		if !slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Name == want }) {
			t.Errorf("want %s, got %s", want, res.Reason)
		}
	}
}
