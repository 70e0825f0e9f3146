package raft

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/targets/local"
	"github.com/capsize-dev/capsize/targets/virtual"
)

// Service is the name of the hidden command that runs a node: capsize node raft.
const Service = "raft"

// lostStateSource is Ongaro's dissertation on Raft. Its section 3.8 says that a server cannot safely rejoin after losing its state.
const lostStateSource = "https://github.com/ongardie/dissertation"

// target is a setting of the service, or a planted bug.
type target struct {
	name  string
	args  []string // of the service
	about harness.About
}

// Name is the name on the command line.
func (t target) Name() string { return t.name }

// About describes the target.
func (t target) About() harness.About {
	about := t.about
	about.Runtimes = []string{harness.LocalRuntime, harness.VirtualRuntime}
	about.Settings = append(slices.Clone(settings), joinsSetting)
	about.Client = (*Client)(nil)
	about.Prototype = prototype
	about.LabelMessages = newLabeler
	if about.Bug == "" {
		// A wiped node rejoins under its old name, and may then vote against the entries that it has acknowledged.
		about.Exclusions = []harness.Exclusion{{Fault: "wipe", Source: lostStateSource}}
	}

	flags, _ := t.nodeOptions() // WithOptions has checked them
	about.Overrides = flags.overrides()
	about.Failover = preset.RaftFailover(flags.election)
	return about
}

// Args returns the arguments of the service in this setting.
func (t target) Args() []string { return t.args }

// Start starts the nodes, and waits until they have elected a leader.
func (t target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	start := t.startProcesses
	if env.Runtime == harness.VirtualRuntime {
		start = t.simulate
	}
	c, err := start(ctx, env)
	if err != nil {
		return nil, err
	}
	if err := c.Recovered(ctx); err != nil {
		return nil, fmt.Errorf("start %s: %w", t.name, errors.Join(err, c.Stop(context.WithoutCancel(ctx))))
	}
	return c, nil
}

func connected(ctx context.Context, c *Client) (harness.Client, error) {
	if err := c.Connect(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// service is a running service, in any runtime.
type service interface {
	harness.Cluster
	harness.Recoverer
}

func (t target) startProcesses(ctx context.Context, env harness.Env) (service, error) {
	dial := func(n *local.Node, cluster string) *Client {
		return NewClient(cluster, n.Name(), func(ctx context.Context) (net.Conn, error) {
			address, err := n.Address() // asked each time: it changes at a restart
			if err != nil {
				return nil, err
			}
			return (&net.Dialer{}).DialContext(ctx, "tcp", address)
		})
	}
	c := &Cluster{}
	runtime, err := local.Start(ctx, env, local.Spec{
		Service: Service,
		Args:    slices.Concat(t.args, tuned(env.Tuning)),
		Dial: func(ctx context.Context, n *local.Node) (harness.Client, error) {
			return connected(ctx, dial(n, c.ID()))
		},
	})
	if err != nil {
		return nil, err
	}
	c.Cluster = runtime
	c.record = env.Event
	for _, n := range runtime.Members() {
		c.watchers = append(c.watchers, dial(n, c.ID()))
	}
	return c, nil
}

// A simulated cluster has a network of its own, and so needs no ids or ports that differ from others.
const (
	simulatedID   = "simulated"
	simulatedPort = ":7000"
)

// simulatedSync is how long a simulated disk takes to make a write safe.
const simulatedSync = time.Millisecond

// simulate runs the nodes inside a testing/synctest bubble.
func (t target) simulate(ctx context.Context, env harness.Env) (service, error) {
	dial := func(n *virtual.Node) *Client {
		return NewClient(simulatedID, n.Name(), func(ctx context.Context) (net.Conn, error) {
			return n.DialContext(ctx, "tcp", n.Name()+simulatedPort)
		})
	}
	c := &simulated{hasLearners: env.Tuning[joinsSetting.Name] != ""}
	c.life, c.end = context.WithCancel(context.Background())
	runtime, err := virtual.Start(ctx, env, virtual.Spec{
		SyncTime: simulatedSync,
		Serve: func(ctx context.Context, m *virtual.Machine) error {
			more := tuned(env.Tuning)
			if joined := c.timesJoined(m.Name()); joined > 0 {
				more = append(more, "-joined", strconv.Itoa(joined))
			}
			return t.serveSimulated(ctx, m, more)
		},
		Dial: func(ctx context.Context, n *virtual.Node) (harness.Client, error) {
			return connected(ctx, dial(n))
		},
	})
	if err != nil {
		c.end()
		return nil, err
	}
	c.Cluster = runtime
	c.record = env.Event
	for _, n := range runtime.Members() {
		c.watchers = append(c.watchers, dial(n))
	}
	return c, nil
}

// serveSimulated is the program of a simulated node.
func (t target) serveSimulated(ctx context.Context, m *virtual.Machine, more []string) error {
	member := local.Membership{
		Cluster: simulatedID, Node: m.Name(), Data: "/", Listen: simulatedPort, Peers: map[string]string{},
	}
	for _, name := range m.Peers() {
		member.Peers[name] = name + simulatedPort
	}
	o, err := parseOptions(slices.Concat(member.Args(), t.args, more))
	if err != nil {
		return err
	}
	return serve(ctx, o, machine{
		disk: simulatedDisk{m.Disk()}, listen: m.Listen, dial: m.DialContext, leads: m.ReportLeader, fail: m.Exit,
		log: m.Log(),
		// The library logs before it acts on a timer, such as before it steps down. There it waits while it is paused.
		now: m.Now, replica: m,
	}, func(string) {})
}

// By default a fault lasts three seconds, and one begins every five.
const (
	longStrike   = 6 * time.Second
	longInterval = 8 * time.Second
	// just long enough for an election
	shortStrike   = 2500 * time.Millisecond
	shortInterval = 4 * time.Second
)

// txnLimit is enough time to find bugs of transactions that need no fault.
const txnLimit = 15 * time.Second

// staleReads is what remains of the guarantees if a read may miss the newest writes.
var staleReads = []harness.Guarantee{harness.LinearizableWrites, harness.Durable, harness.DefiniteErrors}

// Targets is the catalogue: the clean service, its settings, and the planted bugs.
func Targets() []harness.Target {
	targets := []harness.Target{
		target{name: "raft", about: harness.About{
			Summary:     "hashicorp/raft, one process per node",
			Promises:    []harness.Guarantee{harness.Linearizable, harness.StrictSerializable, harness.OrderedLog},
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill", Standard: true},
		}},
		target{name: "raft/as-published", args: []string{"-as-published"}, about: harness.About{
			Summary:     "no workarounds for three library bugs",
			Promises:    []harness.Guarantee{harness.Linearizable, harness.StrictSerializable, harness.OrderedLog},
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition,pause,kill", Standard: true},

			KnownBugs: libraryBugs(),
		}},
		target{name: "raft/reads=leader", args: []string{"-reads", string(LeaderReads)}, about: harness.About{
			Summary:     "leader reads without a quorum check",
			Promises:    staleReads,
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition:leader"},
		}},
		target{name: "raft/reads=local", args: []string{"-reads", string(LocalReads)}, about: harness.About{
			Summary:     "reads from each node's local state",
			Promises:    staleReads,
			Recommended: harness.Recommendation{Workload: "register", Nemesis: "partition:one"},
		}},
	}
	for _, b := range planted() {
		args := []string{"-bug", b.name}
		if slices.Contains(snapshotBugs, b.name) {
			args = append(args, tuned(frequentSnapshots)...)
		}
		targets = append(targets, target{
			name: "raft/" + b.name,
			args: args,
			about: harness.About{
				Summary: "raft with a planted bug", Bug: b.line, Recommended: b.catch,
			},
		})
	}
	return targets
}

// plantedBug is a planted bug with the workload and faults that find it.
type plantedBug struct {
	name, line string
	catch      harness.Recommendation
}

// snapshotBugs run with frequentSnapshots, so that they show at any rate of operations.
var (
	snapshotBugs      = []string{"snapshot-gap", "lost-delete"}
	frequentSnapshots = harness.Tuning{"snapshots": "60", "kept": "10"}
)

func planted() []plantedBug { return slices.Concat(plantedInObjects(), plantedInLogs()) }

func plantedInLogs() []plantedBug {
	const (
		rate = 300
		// A leader stores no further writes while a commit is pending, and the next leader usually keeps that commit.
		idleRate  = 100
		timeLimit = 15 * time.Second
	)
	return []plantedBug{
		{"snapshot-gap", "a subscription skips the records that its node receives in a snapshot",
			harness.Recommendation{Workload: "log", Nemesis: "partition:one", Rate: rate, TimeLimit: timeLimit}},
		{"early-delivery", "subscriptions deliver records before they are committed",
			harness.Recommendation{Workload: "log", Nemesis: "partition:leader", Rate: idleRate, TimeLimit: 2 * timeLimit,
				Interval: shortInterval, Duration: shortStrike}},
		{"log-replay", "a restarted node delivers old records again while it replays its log",
			harness.Recommendation{Workload: "log", Nemesis: "kill:all", Duration: time.Second, Rate: rate, TimeLimit: timeLimit}},
		{"lost-delete", "snapshots omit deletes, so a node that restores one no longer delivers them",
			harness.Recommendation{Workload: "watch", Nemesis: "kill:one", Duration: time.Second, Rate: rate, TimeLimit: timeLimit}},
	}
}

func plantedInObjects() []plantedBug {
	return []plantedBug{
		{"local-reads", "every node serves reads from its local state, which may be stale",
			harness.Recommendation{Workload: "register", Nemesis: "partition:one"}},
		{"leader-reads", "a deposed leader keeps serving reads until it learns of the new leader",
			harness.Recommendation{Workload: "register", Nemesis: "partition:leader"}},
		{"lease", "the leader's read lease can still be valid after a new leader has been elected",
			harness.Recommendation{Workload: "register", Nemesis: "partition:leader"}},
		{"early-ack", "a write is acknowledged before it is replicated to a majority",
			harness.Recommendation{Workload: "register", Nemesis: "partition:leader"}},
		{"forgetful", "a killed node restarts with an empty disk",
			harness.Recommendation{Workload: "register", Nemesis: "kill:all", Duration: time.Second}},
		{"double-apply", "a slow write is retried and applied twice",
			harness.Recommendation{Workload: "append", Nemesis: "pause:all"}},
		{"split-brain", "the minority side of a partition elects its own leader, which acknowledges writes",
			harness.Recommendation{
				Workload: "register", Nemesis: "partition:minority", Interval: longInterval, Duration: longStrike,
			}},
		{"torn-cas", "compare-and-set is not atomic, so another write can occur between the compare and the set",
			harness.Recommendation{Workload: "register", Nemesis: "none", Keys: 2}},
		{"stale-cas", "a node checks a compare-and-set against its possibly stale local value, and rejects it on a mismatch",
			harness.Recommendation{Workload: "register", Nemesis: "partition:one"}},
		{"lost-append", "append is a non-atomic read-modify-write, so concurrent appends overwrite each other",
			harness.Recommendation{Workload: "append", Nemesis: "none", Keys: 2}},
		{"leader-tokens", "the fencing token counter is kept in the leader's memory, so it resets after a failover",
			harness.Recommendation{Workload: "fenced-lock", Nemesis: "partition:leader"}},
		{"failover-writes", "a new leader rolls back the most recent acknowledged writes",
			harness.Recommendation{Workload: "register", Nemesis: "partition:leader"}},
		{"failover-reads", "for its first 50 ms, a new leader serves reads from an outdated copy of its state",
			harness.Recommendation{Workload: "register", Nemesis: "partition:leader", Keys: 2, Concurrency: "4n",
				Interval: shortInterval, Duration: shortStrike}},
		{"lost-tail", "a killed node loses the last entries of its log",
			harness.Recommendation{Workload: "register", Nemesis: "kill:all", Duration: time.Second, Keys: 20}},
		{"lost-update", "transactions commit without a conflict check, so they overwrite concurrent updates",
			harness.Recommendation{Workload: "list-append", Nemesis: "none", TimeLimit: txnLimit}},
		{"read-skew", "a read-only transaction does not read from a consistent snapshot",
			harness.Recommendation{Workload: "bank", Nemesis: "none", TimeLimit: txnLimit}},
		{"write-skew", "transactions read from a snapshot, and only write-write conflicts are detected",
			harness.Recommendation{Workload: "list-append", Nemesis: "none", TimeLimit: txnLimit}},
		{"dirty-read", "reads see uncommitted writes of transactions that later abort",
			harness.Recommendation{Workload: "list-append", Nemesis: "none", TimeLimit: txnLimit}},
	}
}
