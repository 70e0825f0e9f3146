package facts

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/internal/availability"
	"github.com/capsize-dev/capsize/harness/internal/checking"
	"github.com/capsize-dev/capsize/harness/internal/latency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// FirstFailing returns the first shortfall in which an operation failed. In the others the workload made no suitable call.
func FirstFailing(shortfalls []Shortfall) (Shortfall, bool) {
	i := slices.IndexFunc(shortfalls, func(o Shortfall) bool { return o.Failures > 0 })
	if i < 0 {
		return Shortfall{}, false
	}
	return shortfalls[i], true
}

// FailureOf describes an operation that was not served.
func FailureOf(p *history.Pair, timeout time.Duration) record.FailedOperation {
	return record.FailedOperation{
		F: p.F, Key: p.Key, End: max(p.Call, p.Return), Error: prose.OneLine(p.Error), TimedOut: latency.TimedOut(p, timeout), Malformed: p.Malformed,
	}
}

// Service says which nodes served clients in some period.
type Service []record.Attempts

// ServiceOf summarizes some of the operations of a history.
func ServiceOf(h history.History, timeout time.Duration, counts func(*history.Pair) bool) Service {
	s := Service{}
	for i := range h.Pairs {
		if p := &h.Pairs[i]; counts(p) {
			s.Add(p, timeout)
		}
	}
	return s
}

// Add counts an operation. A write that rightly changes nothing, such as an attempt to acquire a lock that is held, is neither a success
// nor a failure: a read-only server responds to it in the same way.
func (s *Service) Add(p *history.Pair, timeout time.Duration) {
	if p.RateLimited || p.Abandoned || availability.ChangedNothing(p) && !p.Aborted { // a cluster that aborts everything has not recovered
		return
	}
	writes := p.Stores()
	i := s.index(p.Node, writes)
	if i < 0 {
		i = len(*s)
		*s = append(*s, record.Attempts{Node: p.Node, Writes: writes})
	}

	a := &(*s)[i]
	if p.Outcome == history.OK {
		*a = record.Attempts{Node: p.Node, Writes: writes, Served: true}
		return
	}
	if a.Failures == 0 {
		a.FailingSince = p.Call
	}
	a.Failures++
	a.LastFailure = FailureOf(p, timeout)
}

func (s Service) index(node string, writes bool) int {
	return slices.IndexFunc(s, func(a record.Attempts) bool { return a.Node == node && a.Writes == writes })
}

// on returns the attempts on a node, which have neither a success nor a failure if there were none.
func (s Service) on(node string, writes bool) record.Attempts {
	if i := s.index(node, writes); i >= 0 {
		return s[i]
	}
	return record.Attempts{Node: node, Writes: writes}
}

// ServedAnywhere reports whether some node served writes, or reads.
func (s Service) ServedAnywhere(writes bool) bool {
	return slices.ContainsFunc(s, func(a record.Attempts) bool { return a.Writes == writes && a.Served })
}

// NormalService is how a cluster served its clients during the load, and so how it must serve them after the faults.
type NormalService struct {
	load    Service
	healthy Service // before the first fault
	Ready   bool    // the target says that all nodes have recovered
}

// NormalServiceOf leaves out the damaged nodes, which need not recover.
func NormalServiceOf(h history.History, info record.RunInfo) NormalService {
	h = WithoutDamagedClients(h)
	firstFault := Never
	for _, s := range h.Strikes {
		if s.Struck() {
			firstFault = min(firstFault, s.Began)
		}
	}
	return NormalService{
		load:    ServiceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() }),
		healthy: ServiceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() && p.End >= 0 && p.Return <= firstFault }),
		Ready:   info.Recovered,
	}
}

// Shortfall is a node that no longer serves writes, or reads.
type Shortfall struct {
	record.Attempts
	Everywhere bool // nor does any other node
}

// Shortfalls returns the differences from the normal service. Those of the whole cluster come first, and writes before reads.
func (n NormalService) Shortfalls(now Service) []Shortfall {
	var ofCluster, ofNodes []Shortfall
	for _, writes := range []bool{true, false} {
		for _, before := range n.load {
			after := now.on(before.Node, writes)
			switch {
			case before.Writes != writes || !before.Served || after.Served:
			case !now.ServedAnywhere(writes):
				ofCluster = append(ofCluster, Shortfall{Attempts: after, Everywhere: true})
			case !n.isHealthyReplica(after, now):
				ofNodes = append(ofNodes, Shortfall{Attempts: after})
			}
		}
	}
	return append(ofCluster, ofNodes...)
}

// isHealthyReplica reports whether a node turns requests away as some node did before the first fault. In such a system only the primary
// serves them, and a failover changes which node that is.
func (n NormalService) isHealthyReplica(a record.Attempts, now Service) bool {
	isUp := n.Ready || now.on(a.Node, !a.Writes).Served
	return isUp && a.Failures > 0 && slices.ContainsFunc(n.healthy, func(replica record.Attempts) bool {
		return replica.Writes == a.Writes && !replica.Served && (replica.LastFailure.TimedOut || !a.LastFailure.TimedOut)
	})
}

// ShowsReplicas reports whether every node had a write, or a read, before the first fault. If not, it is unknown whether replicas serve them.
func (n NormalService) ShowsReplicas(writes bool) bool {
	return !slices.ContainsFunc(n.load, func(a record.Attempts) bool { return a.Writes == writes && n.healthy.index(a.Node, writes) < 0 })
}

// DescribeOutcome says how the operation ended, as in "failed (connection refused)".
func DescribeOutcome(f record.FailedOperation) string {
	text := "failed"
	switch {
	case f.TimedOut:
		text = "timed out"
	case f.Malformed:
		text = "got a malformed response"
	}
	if f.Error != "" {
		text += " (" + strings.TrimPrefix(f.Error, checking.NotApplied+": ") + ")"
	}
	return text
}
