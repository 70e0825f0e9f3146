package inspect

import (
	"context"
	"maps"
	"slices"
)

// shareListener moves the members of each datastore to a listener that all of them have, unless the plan names their ports. A client
// would otherwise see only a part of the cluster.
func (in *inspection) shareListener(ctx context.Context) {
	named := in.where(func(s *server) bool { return s.facts != nil && len(s.facts.Listeners) > 0 && in.givenPort(s) == 0 })
	for _, g := range groupsOf(named) {
		names := filter(slices.Sorted(maps.Keys(g[0].facts.Listeners)), func(name string) bool { return in.allServe(ctx, g, name) })
		if len(names) == 0 { // the start of the run says what is wrong
			continue
		}
		isCurrent := func(name string) bool {
			return slices.ContainsFunc(g, func(s *server) bool { return s.facts.Listeners[name] == s.port })
		}
		chosen := prefer(names, isCurrent)[0]
		for _, s := range g {
			s.port = s.facts.Listeners[chosen]
		}
	}
}

// allServe reports whether each server of a group has a listener, and accepts the clients' login there.
func (in *inspection) allServe(ctx context.Context, g group, listener string) bool {
	return !slices.ContainsFunc(g, func(s *server) bool {
		moved := *s
		moved.port = s.facts.Listeners[listener]
		if moved.port == 0 || moved.port == s.port {
			return moved.port == 0
		}
		_, err := in.examineAs(ctx, &moved, s.login)
		return err != nil
	})
}
