package logs

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// simulation runs concurrent clients against a correct log with sparse offsets, timeouts, failures and compactions.
type simulation struct {
	rng     *rand.Rand
	builder history.Builder
	strikes []history.Strike
	lines   int
	final   bool

	records   [][]int64 // as [offset value]
	compacted int64     // the offsets below it are gone
	values    int64
	live      []int64 // acknowledged values that no client has tried to delete
	late      []int64 // the values of writes that timed out, and may still take effect
}

// client alternates between invoking an operation, having it take effect, and completing it.
type client struct {
	process  int
	call     history.Op
	response *history.Op
	open     bool
	next     int64
}

const simulatedWriters, simulatedSubscribers = 4, 6

func simulate(seed uint64, steps int) *simulation {
	s := &simulation{rng: rand.New(rand.NewPCG(seed, 0))}
	clients := make([]client, simulatedWriters+simulatedSubscribers)
	for i := range clients {
		clients[i].process = i
	}

	for range steps {
		s.step(&clients[s.rng.IntN(len(clients))])
		if len(s.late) > 0 && s.rng.IntN(100) == 0 {
			s.apply(s.late[0])
			s.late = s.late[1:]
		}
		if seed%2 == 0 && len(s.records) > 0 && s.rng.IntN(300) == 0 {
			s.compacted = max(s.compacted, s.records[s.rng.IntN(len(s.records))][0])
			s.strikes = append(s.strikes, history.Strike{State: history.Healed, Began: s.now(), End: s.now(), Discards: true})
		}
	}

	s.final = true
	for i := range 2 {
		reader := &client{process: len(clients) + i}
		s.values++
		s.run(reader, history.Op{F: Append, Value: s.values})
		s.run(reader, history.Op{F: Subscribe, Value: int64(1)})
		for reader.next <= s.head() {
			s.run(reader, history.Op{F: Poll, Value: int64(1000)})
		}
	}
	return s
}

func (s *simulation) History() history.History {
	h := s.builder.History()
	h.Strikes = s.strikes
	h.Retention = history.KeepsRecords
	return h
}

func (s *simulation) now() time.Duration { return time.Duration(s.lines) * time.Millisecond }

func (s *simulation) head() int64 {
	if len(s.records) == 0 {
		return 0
	}
	return s.records[len(s.records)-1][0]
}

func (s *simulation) apply(value int64) int64 {
	s.records = append(s.records, []int64{s.head() + 2 + s.rng.Int64N(3), value})
	return s.head()
}

func (s *simulation) record(c *client, op history.Op) {
	s.lines++
	op.Index, op.Time, op.Process = s.lines, s.now(), c.process
	op.Key, op.Node, op.Final = "k", fmt.Sprint("n", 1+c.process%3), s.final
	if err := s.builder.Add(op); err != nil {
		panic(err)
	}
}

func (s *simulation) run(c *client, call history.Op) {
	call.Type = history.Invoke
	c.call = call
	s.record(c, call)
	s.record(c, s.serve(c))
}

func (s *simulation) step(c *client) {
	switch {
	case c.call.F == "":
		c.call = s.choose(c)
		c.call.Type = history.Invoke
		s.record(c, c.call)
	case c.response == nil:
		c.response = new(s.serve(c))
	default:
		s.record(c, *c.response)
		c.call, c.response = history.Op{}, nil
	}
}

func (s *simulation) choose(c *client) history.Op {
	switch {
	case c.process < simulatedWriters && len(s.live) > 0 && s.rng.IntN(3) == 0:
		value := s.live[0]
		s.live = s.live[1:]
		return history.Op{F: Delete, Value: value}
	case c.process < simulatedWriters:
		s.values++
		return history.Op{F: Append, Value: s.values}
	case !c.open || s.rng.IntN(20) == 0:
		return history.Op{F: Subscribe, Value: 1 + s.rng.Int64N(s.head()+20)}
	}
	return history.Op{F: Poll, Value: 1 + s.rng.Int64N(50)}
}

func (s *simulation) serve(c *client) history.Op {
	input := c.call.Value.(int64)
	response := history.Op{F: c.call.F, Type: history.OK}
	if c.call.F == Delete {
		input = -input
	}

	switch luck := s.rng.IntN(20); {
	case !s.final && (luck == 0 || c.call.F == Poll && c.next < s.compacted):
		response.Type = history.Fail
		c.open = false
	case c.call.F == Subscribe:
		c.open, c.next = true, max(input, s.compacted)
		response.Value = c.next
	case c.call.F == Poll:
		at, _ := slices.BinarySearchFunc(s.records, c.next, func(r []int64, offset int64) int { return int(r[0] - offset) })
		records := []any{}
		for _, r := range s.records[at:min(at+int(input), len(s.records))] {
			records = append(records, r)
			c.next = r[0] + 1
		}
		response.Value = records
	case !s.final && luck == 1:
		response.Type = history.Info
		s.late = append(s.late, input)
	default:
		response.Value = s.apply(input)
		if input > 0 && input%2 == 0 {
			s.live = append(s.live, input)
		}
	}
	return response
}

func TestACorrectLogIsValid(t *testing.T) {
	for seed := range uint64(100) {
		if v := verdictOf(t, simulate(seed, 1000).History()); v.Validity != consistency.Valid {
			t.Fatalf("seed %d: %s: %s %+v", seed, v.Validity, v.Reason, v.Anomalies)
		}
	}
}

// victim is an acknowledged record in the middle of a poll before the final reads. No client deletes it, because its value is odd or negative.
type victim struct {
	h           history.History
	poll, write *history.Pair
	records     []any
	at          int
	record      []int64
}

func chooseVictim(h history.History, rng *rand.Rand) victim {
	for {
		v := victim{h: h, poll: &h.Pairs[rng.IntN(len(h.Pairs))]}
		v.records, _ = v.poll.Output.([]any)
		if len(v.records) < 3 || v.poll.Final {
			continue
		}
		v.at = 1 + rng.IntN(len(v.records)-2)
		v.record = v.records[v.at].([]int64)
		for i := range h.Pairs {
			if p := &h.Pairs[i]; p.F != Subscribe && p.Output == any(v.record[0]) && (v.record[1] < 0 || v.record[1]%2 == 1) {
				v.write = p
				return v
			}
		}
	}
}

func (v victim) insertAfter(record []int64) {
	v.poll.Output = slices.Insert(v.records, v.at+1, any(record))
}

func TestInjectedAnomaliesAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		inject func(victim)
		broken string
	}{
		SkippedRecord:         {func(v victim) { v.poll.Output = slices.Delete(v.records, v.at, v.at+1) }, "gapless"},
		SubscriptionWentBack:  {func(v victim) { v.records[v.at], v.records[v.at+1] = v.records[v.at+1], v.records[v.at] }, "in-order"},
		consistency.Duplicate: {func(v victim) { v.insertAfter([]int64{v.record[0] + 1, v.record[1]}) }, "one-order"},
		PhantomRecord:         {func(v victim) { v.insertAfter([]int64{v.record[0] + 1, 1 << 40}) }, "one-order"},
		AbortedRead:           {func(v victim) { v.write.Outcome = history.Fail }, "definite-errors"},
		consistency.LostWrite: {func(v victim) {
			for i, p := range v.h.Pairs {
				if records, isPoll := p.Output.([]any); isPoll {
					v.h.Pairs[i].Output = slices.DeleteFunc(records, func(r any) bool { return r.([]int64)[0] == v.record[0] })
				}
			}
		}, "durable gapless"},
	} {
		for seed := uint64(1); seed < 30; seed += 2 { // without compactions
			s := simulate(seed, 1000)
			h := s.History()
			c.inject(chooseVictim(h, s.rng))

			v := verdictOf(t, h)
			if broken := weakerOf(v, consistency.Invalid); !slices.Equal(names(v), []string{name}) || broken != c.broken {
				t.Fatalf("%s, seed %d: found %q, which breaks %q", name, seed, names(v), broken)
			}
			checkWitnesses(t, v)
		}
	}
}

func BenchmarkCheck(b *testing.B) {
	h := simulate(1, 200_000).History()
	var v consistency.Verdict
	for b.Loop() {
		v = verdictOf(b, h)
	}
	b.ReportMetric(float64(len(h.Pairs)), "operations")
	b.ReportMetric(float64(v.Stats["delivered"].(int)), "deliveries")
}

// BenchmarkSkipsFarAhead has many subscriptions that each skip the whole log. The time per record must not grow with its length.
func BenchmarkSkipsFarAhead(b *testing.B) {
	for _, records := range []int64{10_000, 40_000, 200_000} {
		var s script
		for offset := int64(1); offset <= records; offset++ {
			s.appendAt(offset)
			if offset%10 == 0 {
				s.subscribe(1, 1, 1)
				s.poll(1, offset)
			}
		}
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			for b.Loop() {
				if v := verdictOf(b, s.History); v.Validity != consistency.Invalid {
					b.Fatal(v.Validity)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(records), "ns/record")
		})
	}
}
