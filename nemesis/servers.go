package nemesis

import (
	"cmp"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/nodeevent"
	"github.com/capsize-dev/capsize/internal/contract/pacing"
)

// This file is the search for real servers. It is swarm testing: each run has a random subset of the features, because a run with all of
// them seldom gives any one the time to do harm. Servers elect a leader in seconds rather than in a fraction of one, so all times are
// multiples of the target's failover time. An operation is expensive to simulate, so a run has a budget of operations.

// DefaultFailover is assumed for a target that does not state its failover time.
const DefaultFailover = pacing.QuickFailover

// operationBudgets are the numbers of operations in a simulated run. With the smallest, a server is mostly idle when a fault comes.
var operationBudgets = []float64{200, 400, 800, 1200}

const (
	// realTimeFactor multiplies the budget in real time, where operations do not make a run longer.
	realTimeFactor = 4
	// A heavy load outgrows the thousands of log entries that servers keep for a follower that lags.
	heavyBudget         = 20_000
	heavyClientsPerNode = 12
)

// opTimeouts are short, because clients that give up early keep sending new requests to a node that does not respond. In real time, the
// shortest would expire on a busy host.
var (
	opTimeouts         = []time.Duration{250 * time.Millisecond, 500 * time.Millisecond, time.Second, 2 * time.Second}
	realTimeOpTimeouts = opTimeouts[2:]
)

// serverRun is a run of a [harness.Builder] whose settings are being drawn.
type serverRun struct {
	faultFilter
	rng      *rand.Rand
	given    harness.Test
	about    harness.About
	runtime  string
	failover time.Duration

	drawn          harness.Test
	budget         float64
	clientsPerNode int
	// hasAbsence means that the run is about one long absence of a node, and so about the writes that it misses.
	hasAbsence bool
}

// drawForServer draws the settings of one run. It draws the same again for a test that has been completed with them.
func drawForServer(rng *rand.Rand, given harness.Test) (drawn harness.Test, clientsPerNode int) {
	r := &serverRun{rng: rng, given: given, about: harness.AboutOf(given.Target), runtime: cmp.Or(given.Runtime, harness.VirtualRuntime)}
	r.faultFilter = newFaultFilter(r.about, r.runtime)
	r.failover = cmp.Or(r.about.Failover, DefaultFailover)

	r.drawn.Nodes = r.drawNodes()
	if len(r.about.Tests) > 0 {
		return r.drawForTests(), 0
	}
	r.drawn.TimeLimit = 8*time.Second + 4*r.failover
	r.drawn.Tuning = harness.DrawTuning(rng, harness.SettingsIn(given.Target, r.runtime), false)
	r.clientsPerNode = draw(rng, []int{2, 2, 4})
	r.budget = draw(rng, operationBudgets)
	if isSimulated(given) {
		r.drawn.OpTimeout = draw(rng, opTimeouts)
	} else {
		r.drawn.OpTimeout = max(draw(rng, realTimeOpTimeouts), r.about.Recommended.OpTimeout)
		r.budget *= realTimeFactor
	}

	scenario := draw(rng, r.scenarios())
	if r.hasMaintenance() {
		scenario = r.maintain
	}
	scenario()
	if !r.hasAbsence {
		r.outweighStart()
	}
	if !r.hasAbsence && r.about.Application == nil {
		drawLoad(rng, r.drawn.Tuning)
	}
	r.drawn.Rate = max(1, float64(int(r.budget/r.drawn.TimeLimit.Seconds())))
	return r.drawn, r.clientsPerNode
}

// quickStart is the About.Startup of a cluster whose start costs little beside a run of the usual length.
const quickStart = 2 * time.Second

// outweighStart gives a cluster that is slow to start a longer run, and so more faults. It does not measure the start,
// because the seed must describe the whole run.
func (r *serverRun) outweighStart() {
	const maxFactor = 4 // a crash wastes the rest of a run, and a long one is slow to shrink
	factor := min(max(r.about.Startup/quickStart, 1), maxFactor)
	r.drawn.TimeLimit *= factor
	r.budget *= math.Sqrt(float64(factor)) // so that each fault still meets operations
}

func (r *serverRun) drawNodes() int {
	single := r.rng.IntN(5) == 0
	nodes := draw(r.rng, []int{3, 3, 3, 5})
	switch {
	case len(r.about.Roles) > 0:
		return len(r.about.Roles.Nodes())
	case r.given.Nodes > 0:
		return r.given.Nodes
	case r.about.Recommended.Nodes == 1: // more would be unrelated servers
		return 1
	case single && r.about.Quorum:
		return 1
	case !isSimulated(r.given) && !r.about.Quorum:
		return cmp.Or(r.about.Recommended.Nodes, 3)
	}
	return nodes
}

// scenarios returns the ways to choose the run's lanes that suit its cluster. The more useful ones appear more often.
func (r *serverRun) scenarios() []func() {
	var all []func()
	offer := func(weight int, possible bool, scenario func()) {
		if possible {
			all = append(all, slices.Repeat([]func(){scenario}, weight)...)
		}
	}
	hasCommands := len(r.commands()) > 0

	if r.drawn.Nodes == 1 {
		offer(1, true, func() { r.combine(restarts) })
		offer(1, true, func() { r.combine(restarts, restarts) }) // such as a power loss while the disk hangs
		offer(3, hasCommands, r.operate)
		return all
	}
	offer(3, true, func() { r.combine(crashLoop) })
	offer(6, true, r.replaceLeaders)
	offer(2, true, func() { r.combine(mixed) })
	offer(4, true, func() { r.combine(mixed, draw(r.rng, []serverStyle{mixed, crashLoop, failovers})) })
	offer(min(max(len(r.commands()), 3), 6), hasCommands, r.operate) // so that more commands do not make each one rarer
	offer(1, !r.about.NoSnapshots, r.outrun)
	offer(6, !r.about.NoSnapshots, r.interruptRecovery)
	offer(2, r.about.Quorum, r.restartWithout)
	offer(1, isSimulated(r.given), r.outlast)

	// An upgrade takes nodes away in a lane of its own, which none of these tolerates.
	upgrades := len(r.about.Upgrades) > 0
	offer(2, !upgrades && r.toleratesWipe(), r.replaceDisk)
	offer(2, !upgrades && r.canChangeMembers(), r.reconfigure)
	offer(2, !upgrades && r.toleratesDamage(), r.damage)
	return all
}

// commands returns the admin commands that suit the size of the cluster.
func (r *serverRun) commands() []string {
	if r.drawn.Nodes == 1 {
		return without(r.about.AdminCommands, r.about.NeedsPeers)
	}
	return r.about.AdminCommands
}

// combine adds a lane for each style, sometimes an operator, and extra and background faults.
func (r *serverRun) combine(styles ...serverStyle) {
	for _, style := range styles {
		r.addLane(style)
	}
	if r.rng.IntN(4) == 0 {
		r.addLane(operations(r.commands()))
	}
	r.addExtras()
	r.addBackground()
}

// addExtras adds a few faults of any kind to half of the runs, so that they also hit what the scenario's own faults have set off.
func (r *serverRun) addExtras() {
	faults := r.extraFaults()
	for _, command := range r.commands() {
		faults = append(faults, r.usable([]harness.Fault{Admin(One, command)})...)
	}
	if r.rng.IntN(2) == 0 && len(faults) > 0 {
		r.drawn.Nemesis = append(r.drawn.Nemesis, extraLane{faults, r.failover})
	}
}

func (r *serverRun) extraFaults() []harness.Fault {
	if r.drawn.Nodes == 1 {
		return r.usable(restarts.faults)
	}
	return r.usable(extras)
}

// addBackground adds some of the lanes that take no node away.
func (r *serverRun) addBackground() {
	if r.rng.IntN(4) > 0 {
		r.addLane(stalls)
	}
	if r.rng.IntN(4) == 0 {
		r.addLane(skews)
	}
	if r.rng.IntN(6) == 0 {
		r.addLane(disconnections)
	}
}

// replaceLeaders uses slow links, which keep messages in flight when the leader fails, and three nodes, with which a single late message
// completes a majority.
func (r *serverRun) replaceLeaders() {
	r.combine(failovers)
	r.preferThreeNodes()
	if isSimulated(r.given) {
		r.drawn.Tuning[harness.SlowLinks] = "20ms"
	}
}

func (r *serverRun) operate() {
	r.addLane(operations(r.commands()))
	r.addExtras()
	r.addBackground()
}

func (r *serverRun) reconfigure() {
	r.addLane(reconfigurations)
	r.addBackground()
}

// outrun makes a follower need a snapshot, by writing more than the others keep for it.
func (r *serverRun) outrun() {
	r.leaveBehind(One)
	r.budget = heavyBudget
	r.clientsPerNode = heavyClientsPerNode
}

// interruptRecovery lets a follower fall behind by as much as a small server keeps for it, and strikes while it catches
// up. It watches only that node, because an event of any other would mostly come first.
func (r *serverRun) interruptRecovery() {
	node := "n1"
	if names := r.about.Roles.Nodes(); len(names) > 0 {
		node = draw(r.rng, names)
	}
	r.addAbsence(Only(node), 0.35, node) // late enough for the node to have snapshots of its own
	r.budget = max(r.budget, slices.Max(operationBudgets))
	if r.rng.IntN(2) == 0 {
		r.addLane(operations(r.commands()))
	}
}

// restartWithout makes a follower need a snapshot, by restarting the others while it is away. Some servers keep less of their log on disk
// than in memory, and others compact it when they stop.
func (r *serverRun) restartWithout() {
	r.leaveBehind("n1")
	var others []string
	for i := 2; i <= r.drawn.Nodes; i++ {
		others = append(others, "n"+strconv.Itoa(i))
	}
	r.addOnce([]harness.Fault{Kill(Only(others...)), Stop(Only(others...))}, 0.45, 0.01)
	r.budget = max(r.budget, slices.Max(operationBudgets))
	r.combine()
}

// longRun lets a follower be away for more than two minutes. Servers do much of their housekeeping once a minute or less often, and idle
// time is cheap in simulation.
const longRun = 200 * time.Second

// outlast makes a follower need a snapshot, by waiting until the others have compacted their logs.
func (r *serverRun) outlast() {
	r.leaveBehind(One)
	r.drawn.TimeLimit = max(r.drawn.TimeLimit, longRun)
	r.budget = slices.Max(operationBudgets)
}

// replaceDisk wipes one node, once: a second wipe could erase the last copy of a write.
func (r *serverRun) replaceDisk() {
	wipeAt := func(at float64) { r.addOnce([]harness.Fault{Wipe(One)}, at, 0.01) }
	switch r.rng.IntN(3) {
	case 0:
		wipeAt(draw(r.rng, []float64{0.2, 0.4, 0.6}))
		r.combine(draw(r.rng, []serverStyle{mixed, crashLoop, failovers}))
	case 1: // for a while, only one node of three has the newest writes
		r.leaveBehind(One)
		wipeAt(0.5)
		r.addBackground()
	default: // and that one is away when the other two return, so they must not decide anything without it
		r.leaveBehind(One)
		r.addOnce([]harness.Fault{Kill(One), Pause(One), Partition(One)}, 0.68, 0.17)
		wipeAt(0.685)
		r.drawn.TimeLimit += 2 * r.failover
	}
}

// toleratesWipe reports whether the promises cover the loss of one disk.
func (r *serverRun) toleratesWipe() bool {
	return r.about.SurvivesDiskLoss != "" && r.drawn.Nodes >= 3 && r.canUse(Wipe(One))
}

// leaveBehind is addAbsence, and in half of the runs interrupts the recovery at an event of any node.
func (r *serverRun) leaveBehind(node Targets) {
	r.addAbsence(node, 0.05, draw(r.rng, []string{"", nodeevent.AnyNode}))
}

// addAbsence keeps a node away from a fraction of the load on. The run has all of the server's own settings, and none
// that would slow its writes. The events of watched interrupt the recovery, unless that is "".
func (r *serverRun) addAbsence(node Targets, from float64, watched string) {
	const until = 0.7
	r.hasAbsence = true
	absences := r.usable([]harness.Fault{Partition(Shape(node)), Partition(Shape(node)), Refuse(Shape(node)), Kill(node), Pause(node)})
	if len(absences) > 0 {
		absence := onceLane{draw(r.rng, absences), from, until - from}
		lane := absenceLane{absence: absence, watched: watched, failover: r.failover}
		if watched != "" {
			lane.interruptions = r.usable(interruptions)
		}
		r.drawn.Nemesis = append(r.drawn.Nemesis, lane)
	}

	own := slices.DeleteFunc(harness.SettingsIn(r.given.Target, r.runtime), func(s harness.Setting) bool { return !s.AnyRuntime })
	maps.Copy(r.drawn.Tuning, harness.DrawTuning(r.rng, own, true))
	delete(r.drawn.Tuning, harness.SlowDisks)
	delete(r.drawn.Tuning, harness.SlowLinks)
	r.preferThreeNodes()
}

// addOnce adds a lane with one of the faults, at times that are fractions of the load.
func (r *serverRun) addOnce(faults []harness.Fault, at, lasts float64) {
	if faults = r.usable(faults); len(faults) > 0 {
		r.drawn.Nemesis = append(r.drawn.Nemesis, onceLane{draw(r.rng, faults), at, lasts})
	}
}

func (r *serverRun) preferThreeNodes() {
	if r.given.Nodes == 0 && len(r.about.Roles) == 0 {
		r.drawn.Nodes = min(r.drawn.Nodes, 3)
	}
}

func (r *serverRun) damage() {
	between := []harness.Fault{Stop(One), Stop(LeaderOrOne), Stop(AllNodes)}
	for _, command := range r.commands() {
		between = append(between, Admin(One, command))
	}
	lane := damageLane{damage: r.usable(damages), between: r.usable(between), failover: r.failover}
	if len(lane.between) == 0 {
		lane.between = lane.damage
	}
	r.drawn.Nemesis = append(r.drawn.Nemesis, lane)
}

var damages = []harness.Fault{Flip(One, ""), Truncate(One, "")}

// toleratesDamage reports whether the other nodes must make up for one with damaged files. Without a quorum, its copy may be the one that
// all others follow.
func (r *serverRun) toleratesDamage() bool {
	claimed := slices.Contains(r.about.Promises, harness.DetectsDamage) || slices.Contains(r.given.Require.Guarantees, harness.DetectsDamage)
	return (r.about.Quorum || claimed) && r.drawn.Nodes >= 3 && len(r.usable(damages)) > 0
}

// canChangeMembers reports whether the cluster is known to support membership changes.
func (r *serverRun) canChangeMembers() bool {
	return r.about.Prototype != nil && r.canUse(Leave(One))
}

// addLane adds a lane with those faults of a style that the run can use, if there are any.
func (r *serverRun) addLane(style serverStyle) {
	if style.faults = r.usable(style.faults); len(style.faults) > 0 {
		r.drawn.Nemesis = append(r.drawn.Nemesis, serverLane{style, r.failover})
	}
}
