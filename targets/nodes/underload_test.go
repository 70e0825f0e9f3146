package nodes

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestTheWaitForAFormerPrimaryIsBounded(t *testing.T) {
	for _, needs := range []time.Duration{0, 12 * time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var notes string
			c := &Cluster{deployment: &deployment{}}
			c.nodes = []*Node{newNode("", c)}
			c.env.Event = func(e harness.Event) { notes += e.Text }
			c.spec.Rejoined = func(context.Context, *Cluster) error {
				if time.Since(began) < needs {
					return errors.New("two primaries")
				}
				return nil
			}

			c.awaitRejoined(t.Context())
			c.awaitRejoined(t.Context())
			if waited, want := time.Since(began), min(needs, rejoinTimeout); waited < want || waited > want+2*time.Second {
				t.Errorf("waited %s for a node that needs %s", waited, needs)
			}
			if strings.Contains(notes, "two primaries") != (needs > rejoinTimeout) {
				t.Errorf("a node that needs %s has the notes %q", needs, notes)
			}
		})
	}
}
