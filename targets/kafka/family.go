package kafka

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/magiconair/properties"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

const (
	replicationPage = "https://kafka.apache.org/documentation/#replication"
	semanticsPage   = "https://kafka.apache.org/documentation/#semantics"
	sources         = replicationPage + " " + semanticsPage
)

const redpanda = "Redpanda"

const cannotWipe = "a KRaft controller must not rejoin its quorum with an empty disk"

func family() *product.Family {
	return &product.Family{
		Manual: notesForUsers,
		Title:  "Kafka's protocol",
		Words:  []string{"kafka", "redpanda"},
		Probe:  product.Probe{Request: probeRequest, Matches: isProbeResponse},
		About: harness.About{
			Promises:    []harness.Guarantee{harness.OrderedLog},
			Source:      sources,
			Exclusions:  []harness.Exclusion{{Fault: "unplug", Source: replicationPage}},
			KnownBugs:   knownBugs(),
			Routed:      true,
			NoSnapshots: true, // a follower fetches the records from the log, which keeps them all
			Startup:     30 * time.Second,
			Failover:    failover(record.Options{brokerSession: defaultBrokerSession}),
			Recommended: harness.Recommendation{Workload: "log", Rate: 50, OpTimeout: 2 * time.Second},
		},
		CannotWipe:  cannotWipe,
		Login:       login,
		Examine:     examine,
		IsRejection: isRejection,
	}
}

func isUnauthorized(err error) bool { return errors.Is(err, kerr.ClusterAuthorizationFailed) }

// examine treats a server that is only a controller as a monitor: faults can hit it, but no clients connect to it.
func examine(ctx context.Context, server product.Server) (product.Facts, error) {
	config := configurationOf(server.Launch)
	if config["process.roles"] == "controller" {
		return product.Facts{Name: "Kafka", IsMonitor: true, Failover: failoverOf(config), Data: dataOf(config)}, nil
	}

	if err := checkListener(ctx, server); err != nil {
		return product.Facts{}, err
	}
	mechanism, err := negotiate(ctx, server.Dialer(), server.Login)
	if err != nil {
		return product.Facts{}, err
	}
	conn := connect(server.Dialer(), mechanism)
	defer func() { _ = conn.Close() }()
	v, err := conn.describe(ctx)
	if err != nil {
		return product.Facts{}, err
	}
	_, effective, err := conn.ownConfiguration(ctx, slices.Sorted(maps.Keys(v.addresses)))
	if err != nil && !isUnauthorized(err) {
		return product.Facts{}, err
	}
	maps.Copy(config, effective)

	facts := product.Facts{Failover: failoverOf(config), Data: dataOf(config), Listeners: listenersOf(config)}
	facts.Name, facts.Version, err = conn.release(ctx)
	if facts.Name != redpanda { // which accepts Kafka's settings, but replicates and syncs in its own way
		facts.Settings = settingsOf(config, len(v.addresses))
	}
	return facts, err
}

func (c *connection) versions(ctx context.Context) (*kversion.Versions, error) {
	request := kmsg.NewPtrApiVersionsRequest()
	request.ClientSoftwareName = "capsize" // a broker rejects the request without these
	request.ClientSoftwareVersion = "unknown"
	response, err := request.RequestWith(ctx, c)
	if err != nil {
		return nil, err
	}
	return kversion.FromApiVersionsResponse(response), kerr.ErrorForCode(response.ErrorCode)
}

// release returns the product, and the minor version that has exactly the broker's requests, or "".
func (c *connection) release(ctx context.Context) (name, version string, err error) {
	v, err := c.describe(ctx)
	if err != nil {
		return "", "", err
	}
	if strings.HasPrefix(v.clusterID, "redpanda.") {
		return redpanda, "", nil
	}
	supported, err := c.versions(ctx)
	if err != nil {
		return "", "", err
	}
	if version, isExact := strings.CutPrefix(supported.VersionGuess(), "v"); isExact {
		return "Kafka", version, nil
	}
	return "Kafka", "", nil
}

// failoverOf takes the session timeout of ZooKeeper for a broker that still uses it.
func failoverOf(config record.Options) time.Duration {
	session := cmp.Or(config[brokerSession], defaultBrokerSession)
	if config["zookeeper.connect"] != "" {
		session = cmp.Or(config["zookeeper.session.timeout.ms"], "18000")
	}
	return failover(record.Options{brokerSession: session})
}

// dataOf returns the directories of the logs and of the metadata. Kafka's default is outside the volume of its image.
func dataOf(config record.Options) (dirs []string) {
	logs := cmp.Or(config["log.dirs"], config["log.dir"], "/tmp/kafka-logs")
	for dir := range strings.SplitSeq(logs+","+config["metadata.log.dir"], ",") {
		if dir = strings.TrimSpace(dir); path.IsAbs(dir) {
			dirs = append(dirs, path.Clean(dir))
		}
	}
	return dirs
}

// keyOfVariable undoes how the images spell a key as a variable.
var keyOfVariable = strings.NewReplacer("___", "-", "__", "_", "_", ".")

// configurationOf returns the keys in the files that the project mounts, and in the variables of Apache's, Confluent's and Bitnami's images.
func configurationOf(l product.Launch) record.Options {
	config := record.Options{}
	if l.Env["BITNAMI_APP_NAME"] != "" {
		config["log.dirs"] = "/bitnami/kafka/data"
	} else if l.Env["COMPONENT"] == "kafka" {
		config["log.dirs"] = "/var/lib/kafka/data"
	}

	files := append([]string{"/mnt/shared/config/server.properties", "/bitnami/kafka/config/server.properties"}, l.Words()...)
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	for _, file := range files {
		if path.Ext(file) != ".properties" {
			continue
		}
		if keys, err := loader.LoadBytes([]byte(l.ReadFile(file))); err == nil { // the server reports a malformed file
			maps.Copy(config, keys.Map())
		}
	}

	for _, name := range slices.Sorted(maps.Keys(l.Env)) {
		if key, isSetting := strings.CutPrefix(name, "KAFKA_"); isSetting {
			config[keyOfVariable.Replace(strings.ToLower(strings.TrimPrefix(key, "CFG_")))] = l.Env[name]
		}
	}
	return config
}
