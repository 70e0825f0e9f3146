package nemesis_test

import (
	"context"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

// stubbornNode ignores its stop signal.
type stubbornNode struct{ *node }

func (n stubbornNode) ProcessState(ctx context.Context) (harness.ProcessState, error) {
	state, err := n.node.ProcessState(ctx)
	state.Forced = state.State == harness.Dead
	return state, err
}

func TestStopSaysWhichNodesWereKilled(t *testing.T) {
	up := func(name string) *node { return &node{name: name, state: harness.Running, pid: 1} }
	for want, nodes := range map[string][]harness.Node{
		"n1 and n2 stopped": {up("n1"), up("n2")},
		"n2 killed after the graceful shutdown timed out, n1 stopped": {up("n1"), stubbornNode{up("n2")}},
		"n1 and n2 killed after the graceful shutdown timed out":      {stubbornNode{up("n1")}, stubbornNode{up("n2")}},
	} {
		if got := strike(t, nemesis.Stop(nemesis.AllNodes), bare{nodes}, 1).Detail; got != want {
			t.Errorf("the detail is %q, want %q", got, want)
		}
	}
}
