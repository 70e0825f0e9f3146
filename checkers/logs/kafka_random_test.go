package logs

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

const kafkaKeys = 2

var allKeys = []int64{0, 1}

// kafkaRecord is a send with its offset. Values are unique across the keys.
type kafkaRecord struct{ key, offset, value int64 }

func (r kafkaRecord) sent() any { return []any{Send, r.key, []int64{r.offset, r.value}} }

// pollStep returns the result of a poll.
func pollStep(records []kafkaRecord) any {
	var byKey []any
	for _, key := range allKeys {
		pairs := []any{}
		for _, r := range records {
			if r.key == key {
				pairs = append(pairs, []int64{r.offset, r.value})
			}
		}
		byKey = append(byKey, []any{key, pairs})
	}
	return []any{Poll, byKey}
}

// broker is a correct Kafka with concurrent transactions, committed offsets and consumers that read only committed records.
type broker struct {
	rng     *rand.Rand
	builder history.Builder
	lines   int

	logs      [kafkaKeys][]kafkaRecord
	outcomes  map[int64]history.Type // by value: OK or Fail once its transaction has ended
	committed [kafkaKeys]int
	values    int64
}

// kafkaClient executes one step of its transaction at a time.
type kafkaClient struct {
	process   int
	positions [kafkaKeys]int
	inGroup   bool
	steps     []any // as invoked; nil between operations
	results   []any
	sent      []int64
}

func (b *broker) record(c *kafkaClient, outcome history.Type, f string, value any) {
	b.lines++
	if err := b.builder.Add(history.Op{Index: b.lines, Process: c.process, Type: outcome, F: f, Value: value}); err != nil {
		panic(err)
	}
}

func (b *broker) assign(c *kafkaClient, f string) {
	b.record(c, history.Invoke, f, allKeys)
	b.record(c, history.OK, f, allKeys)
	c.inGroup = f == Subscribe
	c.positions = b.committed
	if f == kafkaSeek {
		c.positions = [kafkaKeys]int{}
	}
}

func (b *broker) step(c *kafkaClient) {
	switch {
	case c.steps == nil && b.rng.IntN(10) == 0:
		b.assign(c, []string{kafkaAssign, kafkaAssign, Subscribe, kafkaSeek}[b.rng.IntN(4)])
	case c.steps == nil:
		for range 1 + b.rng.IntN(4) {
			b.values++
			c.steps = append(c.steps, [][]any{{Poll}, {Send, b.rng.Int64N(kafkaKeys), b.values}}[b.rng.IntN(2)])
		}
		b.record(c, history.Invoke, kafkaTxn, c.steps)
	case len(c.results) == len(c.steps) || b.rng.IntN(30) == 0:
		b.finish(c)
	default:
		c.results = append(c.results, b.execute(c, c.steps[len(c.results)].([]any)))
	}
}

func (b *broker) execute(c *kafkaClient, step []any) any {
	if step[0] == Poll {
		if c.inGroup && b.rng.IntN(5) == 0 {
			c.positions = b.committed
		}
		return b.poll(c, 1+b.rng.IntN(8))
	}
	key := step[1].(int64)
	r := kafkaRecord{key, int64(len(b.logs[key])), step[2].(int64)}
	b.logs[key] = append(b.logs[key], r)
	c.sent = append(c.sent, r.value)
	return r.sent()
}

// poll passes over aborted records, and stops at an open transaction.
func (b *broker) poll(c *kafkaClient, limit int) any {
	var records []kafkaRecord
	for key, log := range b.logs {
		for _, r := range log[c.positions[key]:min(c.positions[key]+limit, len(log))] {
			outcome, hasEnded := b.outcomes[r.value]
			if !hasEnded {
				break
			}
			if outcome == history.OK {
				records = append(records, r)
			}
			c.positions[key]++
		}
	}
	return pollStep(records)
}

// finish commits or aborts a transaction. After an error, the client records either the results so far or none.
func (b *broker) finish(c *kafkaClient) {
	outcome := history.Fail
	if len(c.results) == len(c.steps) && b.rng.IntN(8) > 0 {
		outcome = history.OK
		b.committed = c.positions
	}
	for _, value := range c.sent {
		b.outcomes[value] = outcome
	}

	if b.rng.IntN(8) == 0 {
		outcome = history.Info
	}
	results := append(c.results, c.steps[len(c.results):]...)
	if outcome != history.OK && b.rng.IntN(3) == 0 {
		results = c.steps
	}
	b.record(c, outcome, kafkaTxn, results)

	*c = kafkaClient{process: c.process, positions: c.positions, inGroup: c.inGroup}
	if outcome != history.OK && b.rng.IntN(2) == 0 {
		c.positions = b.committed
	}
}

func simulateKafka(seed uint64, finalRead bool) history.History {
	b := &broker{rng: rand.New(rand.NewPCG(seed, 1)), outcomes: map[int64]history.Type{}}
	clients := []*kafkaClient{{process: 0}, {process: 1}, {process: 2}, {process: 3}}
	for range 400 {
		b.step(clients[b.rng.IntN(len(clients))])
	}
	if !finalRead {
		return b.builder.History()
	}

	for _, c := range clients {
		if c.steps != nil {
			b.finish(c)
		}
	}
	b.assign(clients[0], kafkaSeek)
	b.record(clients[0], history.Invoke, Poll, []any{[]any{Poll}})
	b.record(clients[0], history.OK, Poll, []any{b.poll(clients[0], b.lines*4)})
	return b.builder.History()
}

func TestACorrectKafkaIsNeverAccused(t *testing.T) {
	for seed := range uint64(200) {
		finalRead := seed%2 == 0
		v := verdictOf(t, simulateKafka(seed, finalRead))
		if v.Validity == consistency.Invalid || finalRead && v.Validity != consistency.Valid {
			t.Fatalf("seed %d: %s: %s %+v", seed, v.Validity, v.Reason, v.Anomalies)
		}
	}
}

// tinyTransaction has arbitrary results. Its process first seeks to the beginning.
type tinyTransaction struct {
	sends, polled []kafkaRecord
	op            history.Pair
}

func tinyKafkaHistory(rng *rand.Rand) (history.History, []tinyTransaction) {
	txns := make([]tinyTransaction, 4)
	var logs [kafkaKeys][]kafkaRecord
	for i, sender := range []int{0, 1, 2, rng.IntN(3), rng.IntN(3)}[:2+rng.IntN(4)] {
		key := rng.Int64N(kafkaKeys)
		r := kafkaRecord{key, int64(len(logs[key])), int64(i)}
		logs[key] = append(logs[key], r)
		txns[sender].sends = append(txns[sender].sends, r)
		if rng.IntN(8) == 0 {
			slices.Reverse(txns[sender].sends)
		}
	}

	var processes [][]history.Pair
	for i := range txns {
		t := &txns[i]
		for _, log := range logs {
			if i == len(txns)-1 || rng.IntN(3) == 0 {
				t.polled = append(t.polled, log[:rng.IntN(len(log)+1)]...)
			}
		}
		t.polled = slices.DeleteFunc(t.polled, func(kafkaRecord) bool { return rng.IntN(6) == 0 })

		invoked, results := []any{[]any{Poll}}, []any{pollStep(t.polled)}
		for _, r := range t.sends {
			invoked = append(invoked, []any{Send, r.key, r.value})
			results = append(results, r.sent())
		}
		outcome := []history.Type{history.OK, history.OK, history.Info, history.Info, history.Info, history.Fail}[rng.IntN(6)]
		processes = append(processes, []history.Pair{
			{F: kafkaSeek, Input: allKeys, Outcome: history.OK},
			{F: kafkaTxn, Input: invoked, Outcome: outcome, Output: results},
		})
	}

	h := interleave(processes, rng)
	for _, p := range h.Pairs {
		txns[p.Process].op = p
	}
	return h, txns
}

// someCommitOrderExplains tries every sequence of distinct transactions as the order of the commits.
func someCommitOrderExplains(txns []tinyTransaction, commits []int) bool {
	if commitsExplain(txns, commits) {
		return true
	}
	for i := range txns {
		if !slices.Contains(commits, i) && someCommitOrderExplains(txns, append(commits, i)) {
			return true
		}
	}
	return false
}

// commitsExplain replays a history in which some transactions commit in an order, each as early as possible, and the others abort.
func commitsExplain(txns []tinyTransaction, commits []int) bool {
	var log []kafkaRecord
	sender, visibleAt := map[kafkaRecord]history.Pair{}, map[kafkaRecord]int{}
	for _, i := range commits {
		t := txns[i]
		line := t.op.Index
		for _, r := range t.polled {
			if _, isVisible := visibleAt[r]; !isVisible {
				return false
			}
			line = max(line, visibleAt[r])
		}
		for j, r := range t.sends {
			if slices.ContainsFunc(t.sends[:j], func(earlier kafkaRecord) bool { return earlier.key == r.key && earlier.offset > r.offset }) {
				return false
			}
			log = append(log, r)
			sender[r] = t.op
			visibleAt[r] = line
		}
	}

	for i, t := range txns {
		commits := slices.Contains(commits, i)
		if t.op.Outcome == history.OK && !commits || t.op.Outcome == history.Fail && commits {
			return false
		}
		for _, r := range log {
			// What precedes a record in its log was sent before anything reported that record, and was polled with it.
			isLater := func(other kafkaRecord) bool { return other.key == r.key && other.offset > r.offset }
			if slices.ContainsFunc(t.polled, isLater) && !slices.Contains(t.polled, r) ||
				commits && slices.ContainsFunc(t.sends, isLater) && t.op.End < sender[r].Index {
				return false
			}
		}
		for _, r := range t.polled {
			if line, isVisible := visibleAt[r]; !isVisible || line > t.op.End {
				return false
			}
		}
	}
	return true
}

func TestKafkaTransactionsAgreeWithBruteForce(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(5000) {
		h, txns := tinyKafkaHistory(rand.New(rand.NewPCG(seed, 2)))
		v := verdictOf(t, h)
		legal := someCommitOrderExplains(txns, nil)
		if legal == (v.Validity == consistency.Invalid) {
			t.Fatalf("seed %d: legal is %t, but the verdict is %s: %s\n%+v", seed, legal, v.Validity, v.Reason, txns)
		}

		if legal && v.Stats["delivered"] != 0 {
			seen["legal"]++
		}
		if len(v.Anomalies) == 1 {
			seen[v.Anomalies[0].Name]++
		}
	}

	for _, name := range []string{"legal", consistency.LostWrite, SkippedRecord, AbortedRead, OffsetWentBack, precommittedRead} {
		if seen[name] < 3 {
			t.Errorf("only %d histories were of the kind %q", seen[name], name)
		}
	}
}
