package nodes

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/catchup"
)

func TestAReplicaThatStaysBehindIsRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var events []harness.Event
		c := &Cluster{deployment: &deployment{}}
		c.env.Event = func(e harness.Event) { events = append(events, e) }
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		lag := catchup.Lag{Node: "n2", Detail: "behind"}
		err := c.poll(ctx, func(context.Context) error { return lag })
		if !errors.Is(err, lag) || len(events) != 1 || events[0].Node != "n2" || events[0].For < 50*time.Second {
			t.Errorf("error %v, events %+v", err, events)
		}
	})
}
