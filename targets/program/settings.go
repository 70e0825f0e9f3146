package program

import (
	"context"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose/inspect"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// settingsTimeout is how long one server may take to describe itself.
const settingsTimeout = 5 * time.Second

// recordSettings stores with the run what the members of a datastore say about their configuration. A value that they share is stored
// once. A server that does not say costs only the advice, so that is no error.
func (t *composeTarget) recordSettings(ctx context.Context, p *project.Project, members []*nodes.Node, serving nodePlan, env harness.Env) {
	family := serving.clients.Protocol().Family
	if family == nil || env.Event == nil {
		return
	}

	var seen []string
	for _, n := range members {
		port := t.choices.Ports[n.Name()]
		asking, cancel := context.WithTimeout(ctx, settingsTimeout)
		facts, _ := family.Examine(asking, product.Server{
			Launch: inspect.LaunchOf(p.Container(n.Name())), Login: loginOf(serving.clients.Access()),
			Port: port, Ports: []int{port}, TLS: serving.clients.TLS(), Dial: n.Tunnel,
		})
		cancel()

		for _, s := range facts.Settings {
			if !slices.Contains(seen, s.String()) {
				seen = append(seen, s.String())
				env.Event(harness.Event{Kind: harness.SettingSeen, Node: n.Name(), Text: s.String(), Setting: &s})
			}
		}
	}
}
