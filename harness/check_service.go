package harness

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/internal/prose"
)

func failureOf(p *history.Pair, timeout time.Duration) FailedOperation {
	return FailedOperation{
		F: p.F, Key: p.Key, End: max(p.Call, p.Return), Error: prose.OneLine(p.Error), TimedOut: latency.TimedOut(p, timeout), Malformed: p.Malformed,
	}
}

// service says which nodes served clients in some period.
type service []Attempts

// serviceOf summarizes some of the operations of a history.
func serviceOf(h history.History, timeout time.Duration, counts func(*history.Pair) bool) service {
	s := service{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; counts(p) {
			s.add(p, timeout)
		}
	}
	return s
}

// add counts an operation. A write that rightly changes nothing, such as an attempt to acquire a lock that is held, is neither a success
// nor a failure: a read-only server responds to it in the same way.
func (s *service) add(p *history.Pair, timeout time.Duration) {
	if p.RateLimited || p.Abandoned || availability.ChangedNothing(p) && !p.Aborted { // a cluster that aborts everything has not recovered
		return
	}
	writes := p.Stores()
	i := s.index(p.Node, writes)
	if i < 0 {
		i = len(*s)
		*s = append(*s, Attempts{Node: p.Node, Writes: writes})
	}

	a := &(*s)[i]
	if p.Outcome == history.OK {
		*a = Attempts{Node: p.Node, Writes: writes, Served: true}
		return
	}
	if a.Failures == 0 {
		a.FailingSince = p.Call
	}
	a.Failures++
	a.LastFailure = failureOf(p, timeout)
}

func (s service) index(node string, writes bool) int {
	return slices.IndexFunc(s, func(a Attempts) bool { return a.Node == node && a.Writes == writes })
}

// on returns the attempts on a node, which have neither a success nor a failure if there were none.
func (s service) on(node string, writes bool) Attempts {
	if i := s.index(node, writes); i >= 0 {
		return s[i]
	}
	return Attempts{Node: node, Writes: writes}
}

// servedAnywhere reports whether some node served writes, or reads.
func (s service) servedAnywhere(writes bool) bool {
	return slices.ContainsFunc(s, func(a Attempts) bool { return a.Writes == writes && a.Served })
}

// normalService is how a cluster served its clients during the load, and so how it must serve them after the faults.
type normalService struct {
	load    service
	healthy service // before the first fault
	ready   bool    // the target says that all nodes have recovered
}

// normalServiceOf leaves out the damaged nodes, which need not recover.
func normalServiceOf(h history.History, info RunInfo) normalService {
	h = withoutDamagedClients(h)
	firstFault := never
	for _, s := range h.Strikes {
		if s.Struck() {
			firstFault = min(firstFault, s.Began)
		}
	}
	return normalService{
		load:    serviceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() }),
		healthy: serviceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() && p.End >= 0 && p.Return <= firstFault }),
		ready:   info.Recovered,
	}
}

// shortfall is a node that no longer serves writes, or reads.
type shortfall struct {
	Attempts
	everywhere bool // nor does any other node
}

// shortfalls returns the differences from the normal service. Those of the whole cluster come first, and writes before reads.
func (n normalService) shortfalls(now service) []shortfall {
	var ofCluster, ofNodes []shortfall
	for _, writes := range []bool{true, false} {
		for _, before := range n.load {
			after := now.on(before.Node, writes)
			switch {
			case before.Writes != writes || !before.Served || after.Served:
			case !now.servedAnywhere(writes):
				ofCluster = append(ofCluster, shortfall{Attempts: after, everywhere: true})
			case !n.isHealthyReplica(after, now):
				ofNodes = append(ofNodes, shortfall{Attempts: after})
			}
		}
	}
	return append(ofCluster, ofNodes...)
}

// isHealthyReplica reports whether a node turns requests away as some node did before the first fault. In such a system only the primary
// serves them, and a failover changes which node that is.
func (n normalService) isHealthyReplica(a Attempts, now service) bool {
	isUp := n.ready || now.on(a.Node, !a.Writes).Served
	return isUp && a.Failures > 0 && slices.ContainsFunc(n.healthy, func(replica Attempts) bool {
		return replica.Writes == a.Writes && !replica.Served && (replica.LastFailure.TimedOut || !a.LastFailure.TimedOut)
	})
}

// showsReplicas reports whether every node had a write, or a read, before the first fault. If not, it is unknown whether replicas serve them.
func (n normalService) showsReplicas(writes bool) bool {
	return !slices.ContainsFunc(n.load, func(a Attempts) bool { return a.Writes == writes && n.healthy.index(a.Node, writes) < 0 })
}
