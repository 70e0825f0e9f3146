package reporttest

import (
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/report/internal/figure"
	"github.com/capsize-dev/capsize/harness/report/internal/layout"
	"github.com/capsize-dev/capsize/internal/messages"
	"github.com/capsize-dev/capsize/internal/stats"
	"github.com/capsize-dev/capsize/internal/why"
)

// WithExplanation adds what capsize why might find out about the fixture [Violation].
func WithExplanation(in figure.Input) figure.Input {
	needed := why.Evidence{Need: why.Needed, With: stats.Rate{Hits: 10, Runs: 10}, Without: stats.Rate{Runs: 10}}
	all := []messages.Message{
		{
			ID: 1, From: "n1", To: "n3", Type: messages.Data,
			Sent: layout.Duration(11_001), Held: new(layout.Duration(11_001)), Delivered: new(layout.Duration(11_900)),
			MessageLabel: harness.MessageLabel{Kind: "heartbeat accepted", Term: 3},
		},
		{ID: 2, From: "n3", To: "n2", Type: messages.Datagram, Size: 87, Excerpt: "PING", Sent: layout.Duration(11_100), Dropped: new(layout.Duration(11_100))},
		{ID: 3, From: "n4", To: "n5", Type: messages.Data, Size: 9, Sent: layout.Duration(11_200), Arrived: new(layout.Duration(11_201))},
	}
	end := layout.Duration(11_993.1)
	figure.ExtrasOf(&in).Why = &why.Explanation{
		Violation: why.Violation{Finding: in.Results.Findings[0], At: end, Began: layout.Duration(11_992.5), Node: "n3", Faults: 1},
		Futures:   10, Replays: 40,
		Faults: []why.Fault{{ID: 3, Name: "partition:leader on n3", Began: 11 * time.Second, Evidence: needed}},
		Moment: &why.Moment{
			Before: &why.Point{At: 11 * time.Second, Rate: needed.Without}, After: &why.Point{At: 11*time.Second + 1, Rate: needed.With},
		},
		Messages: &why.Messages{Tested: 3, Found: []why.Message{{Message: all[0], Evidence: needed}}},
		Diagram: why.Diagram{
			From: layout.Duration(10_995), To: end, Messages: all, Recorded: 900,
			Terms: []why.Term{{Node: "n3", Term: 3, From: layout.Duration(4600), Until: end}, {Node: "n5", Term: 4, From: layout.Duration(11_500), Until: end}},
		},
	}
	return in
}

// InLargeCluster gives an explained run 40 nodes, of which 15 send a message.
func InLargeCluster(in figure.Input) figure.Input {
	in.Info.Nodes = slices.Clone(in.Info.Nodes)
	for i := len(in.Info.Nodes); i < 40; i++ {
		in.Info.Nodes = slices.Insert(in.Info.Nodes, 0, fmt.Sprint("storage", i))
	}
	for i, node := range in.Info.Nodes[:15] {
		m := messages.Message{ID: 10 + i, From: node, To: "n3", Type: messages.Data, Sent: layout.Duration(11_300), Delivered: new(layout.Duration(11_301))}
		figure.ExtrasOf(&in).Why.Diagram.Messages = append(figure.ExtrasOf(&in).Why.Diagram.Messages, m)
	}
	return in
}
