package harnesstest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

const (
	clientsCut rule = "CutClients must partition a node from its clients, so that they get no response, but not from the other " +
		"nodes"
	clientsNest rule = "client partitions must nest: a node is reachable again only after as many MendClients calls as CutClients " +
		"calls"
	clientsCounted rule = "ClientTraffic must count the traffic that a client partition blocked, as evidence of the partition"
	clientsMend    rule = "MendClients must reconnect a node to its clients"
)

// retransmission is how long TCP may wait after a cut until it tries again.
const retransmission = 1100 * time.Millisecond

// testCut cuts one node off from the others, twice.
func (k *targetKit) testCut() {
	k.t.Helper()
	network, ok := k.cluster.(harness.Network)
	if !ok || len(k.nodes) < 2 {
		k.skipped("Network")
		return
	}
	k.testLinkCut(linkCut{
		network.Cut, network.Mend, network.Traffic, "partitioned", "healed", cutParts, cutNests, cutCounted, mendMends,
	})
}

// testRefuse does the same with refused links.
func (k *targetKit) testRefuse() {
	k.t.Helper()
	refuser, ok := k.cluster.(harness.Refuser)
	if !ok || len(k.nodes) < 2 {
		k.skipped("Refuser")
		return
	}
	k.testLinkCut(linkCut{
		refuser.Refuse, refuser.Admit, refuser.Traffic, "isolated with Refuse", "reconnected with Admit", refuseParts, refuseNests, refuseCounted,
		admitMends,
	})
}

// linkCut is a way to cut links, silent or refused, with the rules for it.
type linkCut struct {
	cut, mend                    func(context.Context, []harness.Link) error
	traffic                      func(context.Context) (map[harness.Link]harness.Traffic, error)
	done, undone                 string
	parts, nests, counted, mends rule
}

// testLinkCut cuts one node off from the others twice, and mends the links one cut at a time.
func (k *targetKit) testLinkCut(s linkCut) {
	k.t.Helper()
	alone, rest := k.nodes[0], k.nodes[1:]
	links := linksBetween(alone, rest)
	act := func(do func(context.Context, []harness.Link) error, r rule, what string) {
		k.must(r, func(ctx context.Context) error { return do(ctx, links) }, "%s could not be %s", alone.Name(), what)
	}
	before := k.held(s, links)
	act(s.cut, s.parts, s.done)
	act(s.cut, s.parts, s.done)
	k.checkSeparated(s.parts, alone, rest, "was "+s.done)
	k.checkProbes(links)
	held := k.held(s, links)
	for end := time.Now().Add(k.patience); held <= before && time.Now().Before(end); held = k.held(s, links) {
		time.Sleep(10 * time.Millisecond) // a node may send what was written later
	}
	if held <= before {
		s.counted.broken(k.t, "%s was %s under load, but Traffic reports no blocked data", alone.Name(), s.done)
	}
	act(s.mend, s.mends, s.undone)
	time.Sleep(retransmission) // if the links were whole now, nothing would show it before
	k.checkSeparated(s.nests, alone, rest, fmt.Sprintf("was %s twice and %s once", s.done, s.undone))
	act(s.mend, s.mends, s.undone)
	k.watchForRefused(k.nodes)
	k.mustWork(s.mends, k.nodes, "%s was %s and %s", alone.Name(), s.done, s.undone)
	k.checkProbes(nil)
}

// checkSeparated puts a value on each side, which must not appear on the other. A side may also reject the value.
func (k *targetKit) checkSeparated(r rule, alone harness.Node, rest []harness.Node, what string) {
	k.t.Helper()
	few, fewErr := k.put(alone)
	var many int64
	manyErr := k.retry(func() (err error) {
		many, err = k.put(rest[0])
		return err
	})
	if manyErr != nil {
		k.t.Logf("%s %s, and the other nodes do not accept writes: %v", alone.Name(), what, manyErr)
	}
	for _, look := range []struct {
		node  harness.Node
		value int64
		err   error
	}{{alone, many, manyErr}, {rest[0], few, fewErr}} {
		if values, err := k.get(look.node); err == nil && slices.Contains(values, look.value) {
			r.broken(k.t, "%s %s, but %s returned %d, which was written on the other side (result of that write: %s)",
				alone.Name(), what, look.node.Name(), look.value, orOK(look.err))
		}
	}
}

func orOK(err error) string {
	if err == nil {
		return "ok"
	}
	return err.Error()
}

func (k *targetKit) held(s linkCut, links []harness.Link) int64 {
	k.t.Helper()
	var held int64
	err := k.do(func(ctx context.Context) error {
		traffic, err := s.traffic(ctx)
		for _, link := range links {
			held += traffic[link].Held
		}
		return err
	})
	if err != nil {
		s.counted.broken(k.t, "%v", fmt.Errorf("traffic: %w", err))
	}
	return held
}

// testCutClients cuts one node off from its clients, twice.
func (k *targetKit) testCutClients() {
	k.t.Helper()
	network, ok := k.cluster.(harness.ClientNetwork)
	if !ok {
		k.skipped("ClientNetwork")
		return
	}
	alone, rest := k.nodes[0], k.nodes[1:]
	act := func(do func(context.Context, []string) error, r rule) {
		k.must(r, func(ctx context.Context) error { return do(ctx, []string{alone.Name()}) }, "partition or reconnect the clients of %s", alone.Name())
	}
	before := k.heldFromClients(network, alone)
	act(network.CutClients, clientsCut)
	act(network.CutClients, clientsCut)
	if k.firstAnswer(alone) != nil {
		clientsCut.broken(k.t, "%s is partitioned from its clients but still responds", alone.Name())
	}
	if _, err := k.put(alone); err == nil {
		clientsCut.broken(k.t, "%s is partitioned from its clients but still acknowledges writes", alone.Name())
	}
	if len(rest) > 0 {
		if _, err := k.putUntilOK(rest[0]); err != nil {
			clientsCut.broken(k.t, "only %s is partitioned from its clients, but %s does not accept writes: %v",
				alone.Name(), rest[0].Name(), err)
		}
	}
	if k.heldFromClients(network, alone) <= before {
		clientsCounted.broken(k.t, "%s was partitioned from its clients under load, but ClientTraffic reports no blocked data", alone.Name())
	}
	act(network.MendClients, clientsMend)
	if k.firstAnswer(alone) != nil {
		clientsNest.broken(k.t, "%s responds after two calls to CutClients and only one call to MendClients", alone.Name())
	}
	act(network.MendClients, clientsMend)
	k.watchForRefused(k.nodes)
	k.mustWork(clientsMend, k.nodes, "the clients of %s were partitioned and reconnected", alone.Name())
}

func (k *targetKit) heldFromClients(network harness.ClientNetwork, node harness.Node) (held int64) {
	k.t.Helper()
	err := k.do(func(ctx context.Context) error {
		traffic, err := network.ClientTraffic(ctx)
		held = traffic[node.Name()].Held
		return err
	})
	if err != nil {
		clientsCounted.broken(k.t, "client traffic: %v", err)
	}
	return held
}

// checkProbes checks that Probe reports exactly these links as cut.
func (k *targetKit) checkProbes(cut []harness.Link) {
	k.t.Helper()
	prober, ok := k.cluster.(harness.Prober)
	if !ok {
		return
	}
	var arrived map[harness.Link]bool
	if err := k.do(func(ctx context.Context) (err error) { arrived, err = prober.Probe(ctx); return err }); err != nil {
		probeAgrees.broken(k.t, "probe: %v", err)
		return
	}
	for _, from := range k.nodes {
		for _, to := range k.nodes {
			link := harness.Link{From: from.Name(), To: to.Name()}
			if want := !slices.Contains(cut, link); from.Name() != to.Name() && arrived[link] != want {
				probeAgrees.broken(k.t, "with %d links partitioned, Probe reports link %v as up: %t, want %t", len(cut), link, !want, want)
				return
			}
		}
	}
}

// linksBetween returns the links between a node and others, in both directions.
func linksBetween(one harness.Node, others []harness.Node) []harness.Link {
	var links []harness.Link
	for _, other := range others {
		links = append(links,
			harness.Link{From: one.Name(), To: other.Name()}, harness.Link{From: other.Name(), To: one.Name()})
	}
	return links
}
