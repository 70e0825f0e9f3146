package harness

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/contain"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// nodeEvent is an event inside a node that a strike has waited for. The zero value is none.
type nodeEvent struct {
	node string
	what string // the verb, and the site, file or phrase: "renames a.tmp to a.snap"
}

func (e nodeEvent) String() string {
	if e.node == "" {
		return ""
	}
	return e.node + " " + e.what
}

// watched returns the nodes that can have the event of a trigger.
func (t Trigger) watched(cluster Cluster) []Node {
	return slices.DeleteFunc(slices.Clone(cluster.Nodes()), func(n Node) bool {
		_, canStop := n.(Breakpointer)
		return !canStop || t.Who != nodeevent.AnyNode && t.Who != n.Name()
	})
}

// awaitInNode waits for a trigger whose event is inside a node, or else until latest. Without a delay, the node is still at its
// breakpoint when the caller continues.
func (l *lanes) awaitInNode(ctx context.Context, t Trigger, seed uint64, latest time.Time) nodeEvent {
	at, _ := t.inNode()
	at.Seed = seed
	nodes := t.watched(l.cluster)

	waiting, stop := context.WithDeadline(ctx, latest)
	defer stop()
	events := make(chan nodeEvent, len(nodes))
	var group sync.WaitGroup
	for _, n := range nodes {
		group.Go(func() {
			where, _ := contain.Call(waiting, faultGrace, func(ctx context.Context) (string, error) { return n.(Breakpointer).RunTo(ctx, at), nil })
			if where != "" {
				events <- nodeEvent{n.Name(), at.Event + " " + where}
				stop()
			}
		})
	}
	<-waiting.Done()
	group.Wait()

	if len(events) == 0 {
		return nodeEvent{}
	}
	if t.After > 0 {
		Wait(ctx, t.After)
	}
	return <-events
}

// explainStart returns what to add to the detail of a strike that has waited for an event inside a node, or "".
func explainStart(t Trigger, event nodeEvent) string {
	switch _, inNode := t.inNode(); {
	case !inNode:
		return ""
	case event.node == "":
		return `; the event "` + t.Who + " " + t.What + `" had not occurred`
	case t.After > 0:
		return "; " + prose.HowLong(t.After) + " after " + event.String()
	}
	return "; when " + event.String()
}
