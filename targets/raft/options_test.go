package raft

import (
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

func TestOptionsAreChecked(t *testing.T) {
	whole := []string{"-cluster", "c", "-node", "n1", "-data", "d", "-peers", "n2=127.0.0.1:1,n3=127.0.0.1:2"}
	o, err := parseOptions(append(whole, "-reads", "leader", "-bug", "torn-cas"))
	if err != nil || o.reads != LeaderReads || !o.bugs.tornCAS || o.Peers["n3"] != "127.0.0.1:2" {
		t.Errorf("%+v, %v", o, err)
	}
	if o, err := parseOptions(whole); err != nil || o.reads != Consensus || o.bugs != (bugs{}) {
		t.Errorf("without options: %+v, %v", o, err)
	}
	for _, args := range [][]string{
		{}, {"-reads", "sometimes"}, {"-bug", "all"}, {"-peers", "n2"}, {"-peers", "n2=nowhere"}, {"extra"},
	} {
		if _, err := parseOptions(append(whole[:len(whole):len(whole)], args...)); (err == nil) != (len(args) == 0) {
			t.Errorf("%v: %v", args, err)
		}
	}
	if _, err := parseOptions(whole[2:]); err == nil {
		t.Error("a node without a cluster")
	}
}

func TestOptionsTakeEffectOrAreRefused(t *testing.T) {
	if got := (tuning{election: 20 * heartbeatTimeout}).scaled(rpcTimeout); got != 20*rpcTimeout {
		t.Errorf("with a long election timeout, an RPC times out after %v", got)
	}
	if _, err := (target{name: Service}).WithOptions(record.Options{"kept": "0"}); !errors.Is(err, harness.ErrRefused) {
		t.Errorf("kept=0: %v", err)
	}
}
