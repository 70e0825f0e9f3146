package nodes

import (
	"context"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

type echoHost struct{ Host }

func (echoHost) Dial(context.Context, string) (net.Conn, error) {
	near, far := net.Pipe()
	go func() { _, _ = io.Copy(far, far) }()
	return near, nil
}

func TestOnlyConnectionsToOtherRegionsAreDelayed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 70 * time.Millisecond
		env := harness.Env{Regions: harness.Regions{Sizes: []int{2, 1}, RoundTrip: roundTrip}}
		d, _ := newDeployment(echoHost{}, env, []Role{{Nodes: Names(3), Spec: Spec{Ports: []int{80}}}})
		c := d.roles[0]
		defer c.unwatch()
		c.nodes = nil
		for _, name := range Names(3) {
			n := newNode(name, c)
			n.place = Place{Addresses: map[int]string{80: name}}
			c.nodes = append(c.nodes, n)
		}
		d.allNodes = c.nodes

		// One round trip connects, and two pipelined requests share another.
		for address, want := range map[string]time.Duration{"n1:80": 0, "n2:80": 0, "n3:80": 2 * roundTrip} {
			began := time.Now()
			conn, err := c.nodes[0].DialContext(t.Context(), "tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			go func() {
				_, _ = io.WriteString(conn, "a")
				_, _ = io.WriteString(conn, "b")
			}()
			echo, err := io.ReadAll(io.LimitReader(conn, 2))
			if took := time.Since(began); err != nil || string(echo) != "ab" || took != want {
				t.Errorf("%s: got %q and %v after %s, want %s", address, echo, err, took, want)
			}
			_ = conn.Close()
		}
	})
}
