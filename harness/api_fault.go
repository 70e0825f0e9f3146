package harness

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Fault is one way to disturb a cluster, such as a partition or a kill, and to heal it again.
type Fault interface {
	// Name is what the user types and nemesis.Parse reads back: partition:majority, pause:leader.
	Name() string
	// Supports returns nil if the fault can be injected into this cluster, and otherwise an error that says why not. It
	// is called before the load starts.
	Supports(Cluster) error
	// Inject injects the fault and returns when it is in effect. Its choices depend only on rng, on which node leads,
	// and on [Victims]. It returns [ErrNoCandidate] if no node is left that the fault could affect. If it returns an
	// error, the cluster is as it was before.
	Inject(ctx context.Context, cluster Cluster, rng *rand.Rand) (Injection, error)
}

// Preparer is an optional interface of a [Fault] that needs the cluster to be started in a special way, such as with
// small disks. Prepare is called before [Target].Start.
type Preparer interface{ Prepare(*Env) }

// HasDiskFaults reports whether a fault is going to act on the nodes' data directories, but not on their other files.
func (e Env) HasDiskFaults() bool {
	return e.DiskLimit > 0 || e.DisksForget || e.DisksHang || e.DisksDamaged
}

// Injection describes a fault that is in effect, and how to heal it.
type Injection struct {
	Nodes  []string    // the affected nodes
	Sides  [][]string  // of a partition: the groups of nodes that cannot reach each other; otherwise nil
	OneWay [][2]string // from and to of each link that is cut while the way back is open
	Detail string      // in a few words: "n1 n2 | n3 n4 n5"
	// Effects says what the fault does to Nodes. Verdicts and reports depend on it, and not on the fault's name.
	Effects history.Effects
	// Prerequisites says what must happen before the damage can show. If it does not, the fault does not count as tested.
	Prerequisites history.Prerequisites
	// MayEnd is true if the fault takes away something without which a process may end, such as its disk or memory.
	// Such an end is not held against the system.
	MayEnd bool
	// Damaged has the nodes whose stored data the fault has corrupted. Heal does not undo that: see [DetectsDamage].
	Damaged []string
	// Discards is true if the fault asks the server to discard old records of its logs, as a compaction does. A later subscription
	// may then start after them.
	Discards bool
	// Sites returns how often the fault has acted at each call site; see [Sites] for their names. It is called once the fault is in
	// effect, and again just before Heal. It may be nil.
	Sites func() map[string]int
	// AwaitResponse waits until the server has responded to the fault's command, or until ctx ends. It may be nil.
	AwaitResponse func(ctx context.Context)
	// Heal ends the fault. It is called exactly once, even if the run is interrupted.
	Heal func(ctx context.Context) error
	// Evidence measures whether the fault took effect. It is called just before Heal. It may be nil if
	// EvidenceAfterHeal is not: a fault without any evidence counts as having had no effect.
	Evidence func(ctx context.Context) (Evidence, error)
	// EvidenceAfterHeal is for what can only be measured after Heal, such as a changed process id. It may be nil. If
	// there are both, the fault took effect only if both say so.
	EvidenceAfterHeal func(ctx context.Context) (Evidence, error)
}

// Evidence says whether a fault took effect, and how that was measured.
type Evidence struct {
	TookEffect bool
	Text       string // one or more sentences: "The fault delayed 31.2 kB of traffic on 12 links."
}

// Nemesis decides which faults are injected, and when. Each nemesis of a test has its own lane: the faults of one lane
// never overlap, those of different lanes may.
type Nemesis interface {
	// Plan returns the strikes for a load of the given length, ordered by time. Its choices depend only on rng.
	Plan(rng *rand.Rand, span time.Duration) []Strike
}

// Strike is one planned injection of a fault.
type Strike struct {
	At time.Duration // since the start of the load
	// When, if it is set, counts instead of At: from the first such event since the previous strike of the lane, or since
	// the start of the load. If there is none until 3 s after At, the strike comes then. See also Strict.
	When Trigger
	// Strict means that the run is inconclusive unless the strike comes as planned. Only an event from At on then
	// counts for When, and the strike waits for it as long as the load lasts.
	Strict bool
	// Step is the number of the strike's step in a [Scenario], from 1. [Plan] sets it.
	Step int
	// Due is when a strike comes that comes before an event, as [Recorded.Foresee] has found out. Without it, it never comes.
	Due time.Duration
	// Next is the node, counted from 1, that is about to lead when the strike comes before that. A fault on the leader hits it.
	Next int
	// Until, if it is set, ends the strike early: it counts from the first such event since the start of the strike.
	Until Trigger
	For   time.Duration // from the end of Inject to the start of Heal
	Fault Fault
	Seed  uint64 // for the choices of Inject; 0 means that it is derived from the seed of the run
	// Optional means that the run goes on without this strike if the cluster cannot have the fault. Otherwise such a run is
	// refused.
	Optional bool
	// Paced lets the cluster set the pace. The strike waits after At until all nodes serve their clients, and ends before For once the
	// spared nodes have served for a while without the affected ones. If the nodes do not return, the lane injects no more faults. A load
	// with a paced strike ends when its lanes have finished. Paced cannot be combined with When or Until. In an [Application], only a
	// fault that waits for a failover ends before For.
	Paced bool
	// Leaderless omits the strike if one of the nodes with clients has been seen to lead.
	Leaderless bool
	// Latest, unless it is 0, makes the strike Leaderless if its lane is not free by then.
	Latest time.Duration
}

// ErrNoCandidate is returned, possibly wrapped, by [Fault.Inject] if no node is left that the fault could affect: all
// are down already, or there is no leader to pick. The strike is then recorded as skipped, and the run goes on.
var ErrNoCandidate = errors.New("no eligible node")

type nextLeaderKey struct{}

// NextLeader returns the name of the node that is about to lead, for a strike that comes before a change of leader, and "" for
// others.
func NextLeader(ctx context.Context) string {
	name, _ := ctx.Value(nextLeaderKey{}).(string)
	return name
}

type overlapsKey struct{}

// Overlaps reports whether a fault of another lane is in effect during [Fault].Inject. That fault cannot be healed until Inject
// returns, so Inject should not wait long for something that it may prevent, such as an election, except in [AllowOtherFaults].
func Overlaps(ctx context.Context) bool {
	overlaps, _ := ctx.Value(overlapsKey{}).(bool)
	return overlaps
}

type victimsKey struct{}

// WithVictims returns a context for [Fault].Inject in which [Victims] returns these counts.
func WithVictims(ctx context.Context, counts map[string]int) context.Context {
	return context.WithValue(ctx, victimsKey{}, counts)
}

// Victims returns how often the earlier faults of a run have affected each node. It is empty before the first one.
func Victims(ctx context.Context) map[string]int {
	counts, _ := ctx.Value(victimsKey{}).(map[string]int)
	return counts
}

type shaperKey struct{}

// ShaperOf returns the [Shaper] that [Fault].Inject should use, or nil if the cluster is not one. In a run with [Regions], the result
// preserves the delay between the regions, which the cluster's own Shape and Unshape would replace.
func ShaperOf(ctx context.Context, cluster Cluster) Shaper {
	if shaper, ok := ctx.Value(shaperKey{}).(Shaper); ok {
		return shaper
	}
	shaper, _ := cluster.(Shaper)
	return shaper
}

// turn is the right of one call of [Fault].Inject or of a heal to act on the cluster. Only one lane has it at a time.
type turn struct {
	acting chan struct{} // the lock of all lanes

	mu    sync.Mutex
	held  bool
	ended bool // the harness no longer waits for the call, which may still be running
}

type turnKey struct{}

// takeTurn waits until no other lane is acting. It returns a context for [AllowOtherFaults], and the function that ends the turn.
func takeTurn(ctx context.Context, acting chan struct{}) (_ context.Context, end func()) {
	t := &turn{acting: acting}
	t.acquire()
	return context.WithValue(ctx, turnKey{}, t), t.end
}

func (t *turn) acquire() {
	t.acting <- struct{}{}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.ended {
		<-t.acting
		return
	}
	t.held = true
}

// release reports whether the lock was held.
func (t *turn) release() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.held {
		return false
	}
	t.held = false
	<-t.acting
	return true
}

func (t *turn) end() {
	t.mu.Lock()
	t.ended = true
	t.mu.Unlock()
	t.release()
}

// AllowOtherFaults calls wait, and lets other lanes inject and heal faults until it returns. Use it during [Fault].Inject or a heal
// to wait for something that another fault may prevent, such as a quorum. Any running node may have changed its state afterwards.
// With any other context, it only calls wait.
func AllowOtherFaults(ctx context.Context, wait func() error) error {
	if t, ok := ctx.Value(turnKey{}).(*turn); ok && t.release() {
		defer t.acquire()
	}
	return wait()
}
