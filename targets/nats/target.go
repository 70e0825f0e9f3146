package nats

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	mainPackage = "github.com/nats-io/nats-server/v2"
	clientPort  = 4222
	monitorPort = 8222
	data        = "/data"
	configFile  = data + "/nats.conf"
	memory      = 512 << 20
	maxReplicas = 5               // the maximum of JetStream
	askLimit    = 2 * time.Second // for one request to one node
)

// overview promises linearizable writes and monotonic reads. It also says that reads may be stale, and that a power
// failure can lose what was acknowledged since the last fsync.
const overview = "https://docs.nats.io/nats-concepts/jetstream"

// sources adds the pages that promise that a write with a wrong revision is rejected.
const sources = overview + " " + overview + "/headers " + overview + "/key-value-store"

// syncInterval is the server's default time between two fsyncs.
const syncInterval = 2 * time.Minute

// setting is the difference between the targets.
type setting struct {
	direct bool          // any replica may answer reads
	sync   bool          // sync each write to disk before acknowledging it
	ttl    time.Duration // of every key; 0 means none
	queues bool          // a stream with consumers instead of a bucket
}

// Targets returns the key-value store in its settings, and queues.
func Targets() []harness.Target {
	register := harness.Recommendation{
		Workload: "register", Nemesis: "partition:leader",
		Duration: longCut, Interval: longInterval, TimeLimit: longRun, OpTimeout: writeTimeout,
	}
	target := func(title, summary string, s setting, plan harness.Recommendation) containers.Target {
		return containers.Target{Title: title, Spec: s.spec(), Native: true, Package: mainPackage, Doc: harness.About{
			Summary:     summary,
			Promises:    []harness.Guarantee{harness.LinearizableWrites, harness.MonotonicReads, harness.Durable, harness.DefiniteErrors, harness.Fencing},
			Source:      sources,
			Exclusions:  s.exclusions(),
			Documented:  map[string]string{"stale read": overview, "missed own write": overview},
			Client:      (*Client)(nil),
			Recommended: plan,
			Failover:    longCut,
		}}
	}
	queues := target("nats-stream", "queues: a stream with pull consumers", setting{queues: true}, register)
	queues.Doc.Promises, queues.Doc.Source = []harness.Guarantee{harness.Durable}, overview+" "+overview+"/consumers"
	queues.Doc.Documented = nil
	queues.Doc.Client, queues.Doc.Recommended.Workload, queues.Doc.Recommended.Rate = (*QueueClient)(nil), "unordered-queue", 100
	return []harness.Target{
		target("nats-kv", "reads from the stream leader",
			setting{}, register),
		target("nats-kv/direct-get", "reads from any replica (the default)",
			setting{direct: true}, register),
		target("nats-kv/sync-always", "fsync before each acknowledgement",
			setting{sync: true}, harness.Recommendation{
				Workload: "set", Nemesis: "kill:all", Duration: time.Second, Interval: longInterval, TimeLimit: longRun,
			}),
		target("nats-kv/ttl", "keys expire after ten minutes",
			setting{ttl: 10 * time.Minute}, harness.Recommendation{
				Workload: "register-once", Nemesis: "clock:one:+1h + kill:majority", Rate: 200, OpTimeout: writeTimeout,
				Duration: 3 * time.Second, Interval: longCut, TimeLimit: longRun,
			}),
		queues,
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

func (s setting) spec() nodes.Spec {
	return nodes.Spec{
		Image:     "nats:2.14.5",
		Processes: s.processes,
		Ports:     []int{clientPort, monitorPort},
		Data:      data,
		Nodes:     3,
		Memory:    memory,
		Form:      s.form,
		Ready:     s.ready,
		Leader:    leader,
		Current:   current,
		Version:   version,
		Clock:     clock,
		Dial: func(_ context.Context, n *nodes.Node) (harness.Client, error) {
			if s.queues {
				return &QueueClient{s.client(n), map[string]bool{}}, nil
			}
			return s.client(n), nil
		},
	}
}

func (s setting) client(n *nodes.Node) *Client {
	return &Client{direct: s.direct, dial: func(ctx context.Context) (net.Conn, error) {
		return n.DialPort(ctx, clientPort)
	}}
}

func (s setting) processes(m nodes.Member) []nodes.Process {
	return []nodes.Process{{
		Name:    "nats-server",
		Command: []string{"nats-server", "--config", configFile},
		Files:   map[string]string{configFile: s.config(m)},
	}}
}

// config returns the configuration of a server. Clients cannot reach the addresses of the other servers, so these are
// not advertised.
func (s setting) config(m nodes.Member) string {
	sync := ""
	if s.sync {
		sync = "  sync_interval: always\n"
	}
	return fmt.Sprintf(`server_name: %s
listen: "0.0.0.0:%d"
http: "0.0.0.0:%d"
jetstream {
  store_dir: "%s/jetstream"
%s}
cluster {
  name: %q
  listen: "0.0.0.0:6222"
  no_advertise: true
  routes: [%s]
}
`, m.Name, clientPort, monitorPort, data, sync, m.Cluster, strings.Join(m.Each(`"nats://%s:6222"`), ", "))
}

// form creates the bucket. It retries, because the servers refuse until they have elected a leader.
func (s setting) form(ctx context.Context, c *nodes.Cluster) error {
	return c.Members()[0].Until(ctx, s.makeBucket)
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
	config := jetstream.StreamConfig{Name: stream, Subjects: []string{subject + ">"}, Replicas: min(len(n.Cluster().Members()), maxReplicas)}
	if !s.queues { // as the key-value API makes it, which has no option for direct gets
		config.MaxMsgsPerSubject, config.Discard, config.AllowRollup, config.DenyDelete = 1, jetstream.DiscardNew, true, true
		config.MaxAge, config.AllowDirect = s.ttl, s.direct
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
