package history

import (
	"fmt"
	"testing"
)

// operations lists the operations of a history in short: process, function, input, output, type, and their lines.
func operations(h History) []string {
	var all []string
	for _, p := range h.Pairs {
		all = append(all, fmt.Sprintf("%d %s%s %v -> %v %s %d-%d", p.Process, p.F, p.Key, p.Input, p.Output, p.Outcome, p.Index, p.End))
	}
	return all
}

func TestWhatOthersLeaveOut(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"completions alone, without :f and :process": {
			"[{:type :ok, :value [[:append :k 7]]}\n {:type :fail, :value [[:append :k 8]]}\n {:type :info, :value [[:r :k nil]]}]",
			[]string{"0 txn [[append k 7]] -> [[append k 7]] ok 0-3", "1 txn [[append k 8]] -> [[append k 8]] fail 1-4",
				"2 txn [[r k <nil>]] -> [[r k <nil>]] info 2-5"},
		},
		"the same in JSON": {
			`{"type":"ok","value":[["w","k",7]]}` + "\n" + `{"type":"ok","value":[["r","k",7]]}`,
			[]string{"0 txn [[w k 7]] -> [[w k 7]] ok 0-2", "1 txn [[r k 7]] -> [[r k 7]] ok 1-3"},
		},
		"a file whose beginning was cut off": {
			"{:process 4 :type :ok :f :read :value 6 :index 90}\n{:process 4 :type :invoke :f :write :value 7 :index 91}\n" +
				"{:process 5 :type :info :f :write :value 8 :index 92}\n{:process 4 :type :ok :f :write :value 7 :index 93}\n",
			[]string{"4 read <nil> -> 6 ok 0-92", "5 write 8 -> 8 info 1-94", "4 write 7 -> 7 ok 93-95"},
		},

		"transactions that are called read and write": {
			"{:type :invoke :f :write :value [[:w 1 1]] :process 0}\n{:type :ok :f :write :value [[:w 1 1]] :process 0}\n" +
				"{:type :invoke :f :read :value [[:r 1 nil]] :process 0}\n{:type :info :f :read :value nil :process 0}\n",
			[]string{"0 txn [[w 1 1]] -> [[w 1 1]] ok 0-1", "0 txn [[r 1 <nil>]] -> <nil> info 2-3"},
		},

		"a drain": {
			"{:type :invoke :f :drain :process 3}\n{:type :ok :f :drain :value [5 6] :process 3}\n{:type :invoke :f :enqueue :value 7 :process 3}\n",
			[]string{"4 dequeue <nil> -> 5 ok 0-3", "5 dequeue <nil> -> 6 ok 1-4", "3 dequeue <nil> -> <nil> ok 2-5", "3 enqueue 7 -> <nil> info 6--1"},
		},
		"a drain while others use the queue": {
			"{:type :invoke :f :drain :process 3}\n{:type :invoke :f :dequeue :process 0}\n{:type :ok :f :drain :value [5 6] :process 3}\n" +
				"{:type :ok :f :dequeue :value 4 :process 0}\n",
			[]string{"4 dequeue <nil> -> 5 ok 0-4", "5 dequeue <nil> -> 6 ok 1-5", "3 dequeue <nil> -> <nil> ok 2-6", "0 dequeue <nil> -> 4 ok 3-7"},
		},
		"a drain whose elements have lines of their own": {
			"{:type :invoke :f :drain :process 3}\n{:type :ok :f :dequeue :value 5 :process 3}\n{:type :invoke :f :drain :process 3}\n" +
				"{:type :ok :f :drain :value :exhausted :process 3}\n",
			[]string{"3 dequeue <nil> -> 5 ok 0-1", "3 dequeue <nil> -> <nil> ok 2-3"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, _ := read(t, c.text, ReadOptions{})
			same(t, c.want, operations(h))
			checkHistory(t, h)
		})
	}
}
