package nats

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	image       = "nats:2.14.5"
	mainPackage = "github.com/nats-io/nats-server/v2"
	clientPort  = 4222
	monitorPort = 8222
	data        = datastore.Data
	configFile  = data + "/nats.conf"
	memory      = 512 << 20
	maxReplicas = 5               // the maximum of JetStream
	askLimit    = 2 * time.Second // for one request to one node
)

// overview promises linearizable writes, monotonic reads, and one global order of a stream, which consumers replay. It also says that
// reads may be stale, and that a power failure can lose what was acknowledged since the last fsync.
const overview = "https://docs.nats.io/nats-concepts/jetstream"

// sources adds the pages that promise that a write with a wrong revision is rejected.
const sources = overview + " " + overview + "/headers " + overview + "/key-value-store"

// nodeLoss promises that a stream with three replicas loses nothing when one server loses its disk.
const nodeLoss = "https://docs.nats.io/learn/jetstream/surviving-node-loss.md"

// syncInterval is the server's default time between two fsyncs.
const syncInterval = 2 * time.Minute

// setting is the difference between the targets.
type setting struct {
	direct  bool          // any replica may answer reads
	sync    bool          // sync each write to disk before acknowledging it
	ttl     time.Duration // of every key; 0 means none
	history int64         // revisions that the bucket keeps of each key; 0 means 1
	queues  bool          // a stream with consumers instead of a bucket
	work    bool          // with queues: the stream removes a message once it has been acknowledged, so it cannot be a log
}

// maxHistory is the most revisions of a key that the key-value API lets a bucket keep.
const maxHistory = 64

// Targets returns the key-value store and streams in their settings.
func Targets() []harness.Target {
	partition := func(workload string, rate float64) harness.Recommendation {
		return harness.Recommendation{
			Workload: workload, Nemesis: "partition:leader", Rate: rate,
			Duration: longCut, Interval: longInterval, TimeLimit: longRun, OpTimeout: writeTimeout,
		}
	}
	bucket := setting{}.layout("nats-kv", "reads from the stream leader", partition("register", 0))
	bucket.About.Ladder = []string{"nats-kv/sync-always"}
	direct := setting{direct: true}.layout("nats-kv/direct-get", "reads from any replica (the default)", partition("register", 0))
	direct.About.KnownViolations = map[harness.Guarantee]string{
		harness.MonotonicReads: "returned non-monotonic reads in version 2.14.5 (results/gallery/nats-kv-direct-get)",
	}
	stream := setting{queues: true}.layout("nats-stream", "queues and logs in a stream", partition("unordered-queue", 100))
	stream.About.Ladder = []string{"nats-stream/sync-always"}
	expiring := setting{ttl: 10 * time.Minute}.layout("nats-kv/ttl", "keys expire after ten minutes", harness.Recommendation{
		Workload: "register-once", Nemesis: "clock:one:+1h + kill:majority", Rate: 200, OpTimeout: writeTimeout,
		Duration: 3 * time.Second, Interval: longCut, TimeLimit: longRun,
	})
	expiring.HasOwnFaults = true

	return datastore.Targets(Protocol(),
		bucket,
		direct,
		setting{sync: true}.layout("nats-kv/sync-always", "fsync before each acknowledgement", harness.Recommendation{
			Workload: "set", Nemesis: "kill:all", Duration: time.Second, Interval: longInterval, TimeLimit: longRun,
		}),
		expiring,
		setting{history: maxHistory}.layout("nats-kv/history", "keeps old revisions, for watches", partition("watch", 200)),
		stream,
		setting{queues: true, sync: true}.layout("nats-stream/sync-always", "fsync before each acknowledgement", partition("log", 200)),
		setting{queues: true, work: true}.layout("nats-stream/work-queue", "removes acknowledged messages", partition("unordered-queue", 100)),
	)
}

func (s setting) layout(name, summary string, plan harness.Recommendation) datastore.Layout {
	about := harness.About{
		Summary:     summary,
		Promises:    []harness.Guarantee{harness.LinearizableWrites, harness.MonotonicReads, harness.Durable, harness.DefiniteErrors, harness.Fencing},
		Source:      sources,
		Exclusions:  s.exclusions(),
		Documented:  map[string]string{"stale read": overview, "missed own write": overview},
		Client:      s.wrap(nil),
		Startup:     3 * time.Second,
		Recommended: plan,
		Quorum:      true,
		NoRetention: true,
		Settings:    s.settings(),
		Overrides:   s.overrides(),
		KnownBugs:   s.knownBugs(),

		SurvivesDiskLoss: nodeLoss,
	}
	switch {
	case s.work:
		about.Promises = []harness.Guarantee{harness.Durable}
		about.Source = overview + " " + overview + "/streams"
		about.Documented = nil
	case s.queues:
		about.Promises = []harness.Guarantee{harness.Durable, harness.OrderedLog}
		about.Source = overview + " " + overview + "/consumers"
		about.Documented = nil
	case s.history > 1:
		about.Promises = append(about.Promises, harness.OrderedLog)
	}
	return datastore.Layout{
		Name: name, About: about, Image: image, Nodes: 3, Memory: memory, OtherPorts: []int{monitorPort},
		Processes: s.processes, CheckOption: checkOption, Native: true, Package: mainPackage, Syntax: syntax, Adjust: s.adjust,
	}
}

// exclusions returns the faults that may lose acknowledged writes in this setting.
func (s setting) exclusions() []harness.Exclusion {
	if s.sync {
		return nil
	}
	return []harness.Exclusion{{Fault: "unplug", Window: syncInterval, Source: overview}}
}

// A stream has no leader for 4 to 9 seconds after it lost one, and a leader that is cut off goes on for about ten.
// Shorter cuts show no anomalies. Clients give up writes early, to go on reading.
const (
	longCut      = 12 * time.Second
	longInterval = 20 * time.Second
	longRun      = 45 * time.Second
	writeTimeout = time.Second
)

// adjust uses the monitoring port and the system account, which a user's servers may lack. The monitoring port shows each server's own
// state, whereas a client sees only that of the stream's leader.
func (s setting) adjust(spec *nodes.Spec) {
	spec.Form = s.form
	spec.Ready = s.ready
	spec.ExplainUnready = lagOfUnhealthy
	spec.Leader = leader
	spec.Current = current
	spec.Version = version
	spec.Clock = clock
	spec.Dial = func(_ context.Context, n *nodes.Node) (harness.Client, error) { return s.wrap(s.client(n)), nil }

	spec.Remove = remove
	spec.Add = add
	spec.Listed = listed
	spec.Admin = withOperatorCommands(spec.Admin)
}

func (s setting) client(n *nodes.Node) *Client {
	member := n.Member()
	return &Client{dial: n.Port(clientPort), direct: s.direct, hasReplica: replicas(member) == len(member.Names)}
}

// wrap returns the client that has the operations of this setting.
func (s setting) wrap(c *Client) harness.Client {
	both := &QueueClient{client: c, consumers: map[string]bool{}}
	switch {
	case s.work:
		return workQueueClient{both}
	case s.queues:
		return both
	case s.history > 1:
		return watchClient{c}
	}
	return c
}

func (s setting) processes(m nodes.Member) []nodes.Process {
	return []nodes.Process{{
		Name:    "nats-server",
		Command: []string{"nats-server", "--config", configFile},
		Files:   map[string]string{configFile: s.config(m)},
	}}
}

// form creates the bucket. It retries, because the servers refuse until they have elected a leader.
func (s setting) form(ctx context.Context, c *nodes.Cluster) error {
	first := c.Members()[0]
	if s.configured(first.Member())[syncKey] == "always" { // all members have the same options
		c.ReportSyncedWrites(syncKey + ": always")
	}
	return first.Until(ctx, s.makeBucket)
}

// makeBucket creates the bucket, or the stream of the queues under the same name, unless it exists.
func (s setting) makeBucket(ctx context.Context, n *nodes.Node) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit) // a server without a leader does not answer
	defer cancel()
	client := s.client(n)
	defer func() { _ = client.Close() }()
	js, err := client.jetStream(ctx)
	if err != nil {
		return err
	}
	config, err := s.streamConfig(n.Member())
	if err != nil {
		return err
	}
	// One request, as an application makes it: a second one would hide servers that forget the last change of their streams.
	_, err = js.CreateStream(ctx, config)
	return err
}

// ready returns nil if the node has caught up and answers a read from the bucket, which needs a leader.
func (s setting) ready(ctx context.Context, n *nodes.Node) error {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	if err := healthy(ctx, n); err != nil {
		return err
	}
	client := s.client(n)
	client.direct = false
	defer func() { _ = client.Close() }()
	_, err := client.get(ctx, "ready")
	return err
}
