package isolation

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// busy returns a large history of clients that are always busy. A key is replaced by a new one after a number of
// writes. If it has to be wrong, one transaction in the middle reads a key as it was ten writes before.
func busy(lists bool, txns, clients, writesPerKey int, wrong bool) history.History {
	const active = 5
	type client struct{ pair, step int }
	rng := rand.New(rand.NewPCG(uint64(txns), uint64(clients)))
	keys, written := make([]int64, active), make([]int, active)
	for i := range keys {
		keys[i] = int64(i)
	}
	fresh := int64(active)
	state := map[int64][]int64{}
	h := history.History{Pairs: make([]history.Pair, 0, txns)}
	all := make([]client, clients)
	event, value := 0, int64(0)
	at := func() time.Duration { return time.Duration(event) * time.Microsecond }
	for {
		n := rng.IntN(clients)
		c := &all[n]
		switch c.step {
		case 0:
			if len(h.Pairs) == txns {
				return h // the others never return
			}
			c.pair = len(h.Pairs)
			h.Pairs = append(h.Pairs, history.Pair{
				F: "txn", Index: event, End: -1, Process: n, Outcome: history.Info, Call: at(), Input: []any{},
			})
			event++
		case 1:
			p := &h.Pairs[c.pair]
			var in, out []any
			for range 1 + rng.IntN(4) {
				k := rng.IntN(active)
				key := keys[k]
				if rng.IntN(2) == 0 {
					in = append(in, []any{"r", key, nil})
					list := state[key]
					if wrong && c.pair >= txns/2 && len(list) > 10 {
						list, wrong = list[:len(list)-10], false
					}
					switch {
					case lists:
						out = append(out, []any{"r", key, list[:len(list):len(list)]})
					case len(list) == 0:
						out = append(out, []any{"r", key, nil})
					default:
						out = append(out, []any{"r", key, list[len(list)-1]})
					}
					continue
				}
				value++
				f := "w"
				if lists {
					f = "append"
				}
				op := []any{f, key, value}
				in, out = append(in, op), append(out, op)
				state[key] = append(state[key], value)
				if written[k]++; written[k] == writesPerKey {
					keys[k], written[k] = fresh, 0
					fresh++
				}
			}
			p.Input, p.Output = in, out
		case 2:
			p := &h.Pairs[c.pair]
			p.End, p.Outcome, p.Return = event, history.OK, at()
			event++
		}
		c.step = (c.step + 1) % 3
	}
}

// BenchmarkTransactions checks a million transactions of two and a half operations each, by 20 clients.
func BenchmarkTransactions(b *testing.B) {
	const txns = 1_000_000
	for _, c := range []struct {
		name    string
		checker consistency.Checker
		lists   bool
		wrong   bool
	}{
		{"list-append/valid", ListAppend(), true, false},
		{"list-append/invalid", ListAppend(), true, true},
		{"rw-register/valid", RWRegister(), false, false},
		{"rw-register/invalid", RWRegister(), false, true},
	} {
		b.Run(c.name, func(b *testing.B) {
			h := busy(c.lists, txns, 20, 32, c.wrong)
			runtime.GC() // the garbage of making the history
			b.ReportAllocs()
			for b.Loop() {
				v := judge(b, c.checker, h)
				if v.Validity == consistency.Unknown || (v.Validity == consistency.Invalid) != c.wrong {
					b.Fatal(v.Reason)
				}
			}
			b.ReportMetric(float64(txns)*float64(b.N)/b.Elapsed().Seconds(), "txn/s")
		})
	}
}

// BenchmarkFile reads transactions from a file of capsize and judges them. It reports how many times as long as judging
// the reading takes.
func BenchmarkFile(b *testing.B) {
	const txns = 200_000
	var file bytes.Buffer
	if err := history.Write(&file, busy(true, txns, 20, 32, false), history.FormatJSONL); err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(file.Len()))
	b.ReportAllocs()
	var reading, judging time.Duration
	for b.Loop() {
		start := time.Now()
		h, err := history.ReadJSONL(bytes.NewReader(file.Bytes()), "busy")
		if err != nil {
			b.Fatal(err)
		}
		read := time.Now()
		if v := judge(b, ListAppend(), h); v.Validity != consistency.Valid {
			b.Fatal(v.Reason)
		}
		reading, judging = reading+read.Sub(start), judging+time.Since(read)
	}
	b.ReportMetric(float64(txns)*float64(b.N)/b.Elapsed().Seconds(), "txn/s")
	b.ReportMetric(reading.Seconds()/judging.Seconds(), "reading/judging")
}
