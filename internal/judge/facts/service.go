package facts

import (
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/checking"
	"github.com/capsize-dev/capsize/internal/contract/latency"
	"github.com/capsize-dev/capsize/internal/judge/availability"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// MinOutage is how long operations must fail after the last heal to show that a system has not recovered.
const MinOutage = 10 * time.Second

// FirstFailing returns the first shortfall that [Shortfall.IsFailing].
func FirstFailing(shortfalls []Shortfall) (Shortfall, bool) {
	i := slices.IndexFunc(shortfalls, Shortfall.IsFailing)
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
	s.count(stream{node: p.Node, writes: p.Stores()}, p, timeout)
	s.count(stream{node: p.Node, writes: p.Stores(), f: p.F}, p, timeout)
}

// stream identifies the operations that a [record.Attempts] summarizes.
type stream struct {
	node   string
	writes bool
	f      string
}

func streamOf(a record.Attempts) stream { return stream{a.Node, a.Writes, a.F} }

// none returns the summary of a stream without operations.
func (id stream) none() record.Attempts {
	return record.Attempts{Node: id.node, Writes: id.writes, F: id.f}
}

func (s *Service) count(id stream, p *history.Pair, timeout time.Duration) {
	i := s.index(id)
	if i < 0 {
		i = len(*s)
		*s = append(*s, id.none())
	}

	a := &(*s)[i]
	if p.Outcome == history.OK {
		*a = id.none()
		a.Served = true
		return
	}
	if a.Failures == 0 {
		a.FailingSince = p.Call
	}
	a.Failures++
	a.LastFailure = FailureOf(p, timeout)
}

func (s Service) index(id stream) int {
	return slices.IndexFunc(s, func(a record.Attempts) bool { return streamOf(a) == id })
}

// of returns the attempts in a stream, which have neither a success nor a failure if there were none.
func (s Service) of(id stream) record.Attempts {
	if i := s.index(id); i >= 0 {
		return s[i]
	}
	return id.none()
}

// serves reports whether a node served any writes, or any reads.
func (s Service) serves(node string, writes bool) bool {
	return s.of(stream{node: node, writes: writes}).Served
}

// ServedAnywhere reports whether some node served writes, or reads.
func (s Service) ServedAnywhere(writes bool) bool {
	return slices.ContainsFunc(s, func(a record.Attempts) bool { return a.F == "" && a.Writes == writes && a.Served })
}

// failsEverywhere reports whether a function has only failed, on every node that serves other writes or reads.
func (s Service) failsEverywhere(writes bool, f string) bool {
	return !slices.ContainsFunc(s, func(all record.Attempts) bool {
		own := s.of(stream{all.Node, writes, f})
		return all.F == "" && all.Writes == writes && all.Served && (own.Served || own.Failures == 0)
	})
}

// NormalService is how a cluster served its clients during the load, and so how it must serve them after the faults.
type NormalService struct {
	expected []record.Attempts // of which one must be served, even if the load has not tried any
	load     Service
	healthy  Service // before the first fault
	Ready    bool    // the target says that all nodes have recovered

	lastHeal time.Duration
	// comparesFunctions is false for an application, whose calls may rightly begin to fail, and for the histories of other tools, in
	// which a mismatch or an empty queue looks like a failure.
	comparesFunctions bool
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
	lastHeal, _ := LastHeal(h)
	var expected []record.Attempts
	mayWrite := func(f string) bool {
		p := history.Pair{F: f, Declared: info.Accesses[f]}
		return p.Access() != history.Reads
	}
	if info.IsScenario() { // its few operations do not show what is normal
		for _, node := range info.ServingNodes() {
			expected = append(expected, record.Attempts{Node: node, Writes: slices.ContainsFunc(info.Kinds, mayWrite)})
		}
	}
	return NormalService{
		expected: expected,
		load:     ServiceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() }),
		healthy:  ServiceOf(h, info.OpTimeout, func(p *history.Pair) bool { return p.InLoad() && p.End >= 0 && p.Return <= firstFault }),
		Ready:    info.Recovered,

		lastHeal:          lastHeal,
		comparesFunctions: info.Schema != "" && info.Application == nil,
	}
}

// Shortfall is a node that no longer serves writes, or reads, or one function among them.
type Shortfall struct {
	record.Attempts
	Everywhere bool // nor does any other node
}

// IsFailing reports whether operations show the shortfall. Otherwise the workload made too few suitable calls. A single function must
// have failed for [MinOutage], because the workload may stop calling it after a passing error.
func (o Shortfall) IsFailing() bool {
	return o.Failures > 0 && (o.F == "" || o.LastFailure.End-o.FailingSince >= MinOutage)
}

// Shortfalls returns the differences from the normal service. Those of the whole cluster come first, and writes before reads. Those of a
// single function come last.
func (n NormalService) Shortfalls(now Service) []Shortfall {
	var ofCluster, ofNodes []Shortfall
	for _, writes := range []bool{true, false} {
		for _, before := range n.load {
			after := now.of(streamOf(before))
			switch {
			case before.F != "" || before.Writes != writes || !before.Served || after.Served:
			case !now.ServedAnywhere(writes):
				ofCluster = append(ofCluster, Shortfall{Attempts: after, Everywhere: true})
			case !n.isHealthyReplica(after, now):
				ofNodes = append(ofNodes, Shortfall{Attempts: after})
			}
		}
	}
	for _, e := range n.expected {
		isListed := func(s Shortfall) bool { return s.Node == e.Node && s.Writes == e.Writes }
		if !now.ServedAnywhere(e.Writes) && !slices.ContainsFunc(ofCluster, isListed) {
			ofCluster = append(ofCluster, Shortfall{Attempts: now.of(streamOf(e)), Everywhere: true})
		}
	}
	return slices.Concat(ofCluster, ofNodes, n.shortfallsOfFunctions(now))
}

// shortfallsOfFunctions returns the functions that a node no longer serves, although it serves other writes or reads. A workload need not
// call each function again, so one counts only once it has failed.
func (n NormalService) shortfallsOfFunctions(now Service) (all []Shortfall) {
	for _, before := range n.load {
		if !n.comparesFunctions || before.F == "" || !before.Served || !now.serves(before.Node, before.Writes) {
			continue
		}
		after := now.of(streamOf(before))
		if after.Served || after.Failures == 0 && !n.wasLeftFailing(before, now) {
			continue
		}
		everywhere := now.failsEverywhere(before.Writes, before.F)
		if everywhere || !n.isHealthyReplica(after, now) {
			all = append(all, Shortfall{Attempts: after, Everywhere: everywhere})
		}
	}
	return all
}

// wasLeftFailing reports whether a function was failing on a node when the load ended, and not only because of a fault on that node: it
// had failed after the last heal, or it has not worked on any node since.
func (n NormalService) wasLeftFailing(before record.Attempts, now Service) bool {
	works := func(a record.Attempts) bool { return a.F == before.F && a.Served && a.Failures == 0 }
	worksElsewhere := slices.ContainsFunc(n.load, works) || slices.ContainsFunc(now, works)
	return before.Failures > 0 && (before.LastFailure.End > n.lastHeal || !worksElsewhere)
}

// isHealthyReplica reports whether a node turns requests away as some node did before the first fault. In such a system only the primary
// serves them, and a failover changes which node that is.
func (n NormalService) isHealthyReplica(a record.Attempts, now Service) bool {
	isUp := n.Ready || a.F != "" || now.serves(a.Node, !a.Writes)
	return isUp && a.Failures > 0 && slices.ContainsFunc(n.healthy, func(replica record.Attempts) bool {
		return isAlike(replica, a) && !replica.Served && (replica.LastFailure.TimedOut || !a.LastFailure.TimedOut)
	})
}

// isAlike reports whether two summaries are about the same operations, on whichever nodes.
func isAlike(a, b record.Attempts) bool { return a.Writes == b.Writes && a.F == b.F }

// ShowsReplicas reports whether every node had operations like some others before the first fault. If not, it is unknown whether replicas
// serve them.
func (n NormalService) ShowsReplicas(like record.Attempts) bool {
	return !slices.ContainsFunc(n.load, func(a record.Attempts) bool { return isAlike(a, like) && n.healthy.index(streamOf(a)) < 0 })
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
