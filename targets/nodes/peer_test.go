package nodes

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/router"
)

// partitionedHost has routers that take half a second to give up on n2 while it is partitioned.
type partitionedHost struct {
	Host
	healed atomic.Bool
}

func (h *partitionedHost) Dial(context.Context, string) (net.Conn, error) {
	near, far := net.Pipe()
	go func() {
		request := make([]byte, 64)
		size, _ := far.Read(request)
		if strings.Contains(string(request[:size]), "n2") && !h.healed.Load() {
			time.Sleep(500 * time.Millisecond)
			_, _ = io.WriteString(far, "i/o timeout")
		}
		_, _ = io.WriteString(far, "\n")
	}()
	return near, nil
}

func TestOnlyTheFirstClientWaitsForAnUnreachablePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := &partitionedHost{}
		d, _ := newDeployment(host, harness.Env{}, []Role{{Nodes: Names(3)}})
		c := d.roles[0]
		defer c.unwatch()
		n := newNode("n1", c)
		n.place = Place{Addresses: map[int]string{router.ControlPort: "router"}}

		for _, wait := range []time.Duration{500 * time.Millisecond, 0} {
			began := time.Now()
			_, err := n.DialPeer(t.Context(), "n2")
			if !errors.Is(err, harness.ErrNotApplied) || !strings.Contains(err.Error(), "n1 cannot reach n2: i/o timeout") || time.Since(began) != wait {
				t.Errorf("got %v after %s, want a failure after %s", err, time.Since(began), wait)
			}
			time.Sleep(3 * time.Second)
		}
		if _, err := n.DialPeer(t.Context(), "n3"); err != nil {
			t.Errorf("another peer: %v", err)
		}

		host.healed.Store(true)
		time.Sleep(time.Second)
		if _, err := n.DialPeer(t.Context(), "n2"); err != nil {
			t.Errorf("after the partition: %v", err)
		}
	})
}
