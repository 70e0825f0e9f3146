package zookeeper

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

const (
	guarantees = "https://zookeeper.apache.org/doc/r3.9.3/zookeeperInternals.html#sc_consistency"
	lockRecipe = "https://zookeeper.apache.org/doc/r3.9.3/recipes.html" // no two clients think that they hold one lock
)

// healthReply includes the refusal of a four-letter word. Unlike the handshake of a session, it needs no quorum.
var healthReply = regexp.MustCompile(`^(imok|ruok is not executed)`)

func family() *product.Family {
	return &product.Family{
		Manual:    notesForUsers,
		Title:     "ZooKeeper's protocol",
		Words:     []string{"zookeeper", "zkserver"},
		Probe:     product.Probe{Rank: product.Short, Request: "ruok", Matches: healthReply.Match},
		PeerPorts: []int{2888, 3888},
		About: harness.About{
			// The documentation promises one order of the writes, and that each client sees it in that order, perhaps late. A sync
			// does not add a promise: the leader answers it without asking a majority.
			Promises: []harness.Guarantee{
				harness.Sequential, harness.LinearizableWrites, harness.ReadYourWrites, harness.MonotonicReads,
				harness.Durable, harness.DefiniteErrors, harness.Leases,
			},
			Source:      guarantees + " " + lockRecipe,
			Startup:     5 * time.Second,
			Documented:  map[string]string{"stale read": guarantees},
			KnownBugs:   knownBugs(),
			Failover:    failover(defaultTimeouts),
			Recommended: harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: 2 * time.Second},
		},
		Login:   login,
		Examine: examine,
	}
}

// defaultTimeouts are those of zoo_sample.cfg and of Bitnami's image.
var defaultTimeouts = record.Options{"tickTime": "2000", "syncLimit": "5"}

// login returns the client's login of Bitnami's image. The official image has no variables for one, and the server's configuration
// holds no passwords of the digest scheme.
func login(l product.Launch) product.Login {
	user := l.Variable("ZOO_CLIENT_USER")
	if user == "" {
		return product.Login{}
	}
	return product.Login{User: user, Password: l.Variable("ZOO_CLIENT_PASSWORD")}
}

// examine uses the four-letter words that the server allows. A server without a quorum responds to none, and then has no version.
func examine(ctx context.Context, s product.Server) (product.Facts, error) {
	dial := s.Dialer()
	response, err := say(ctx, dial, "srvr")
	if err != nil {
		return product.Facts{}, err
	}
	state, _ := parseStatus(response)
	lacksQuorum := strings.Contains(response, "not currently serving requests")

	config := configurationOf(s.Launch)
	response, _ = say(ctx, dial, "conf") // it is disabled by default
	maps.Copy(config, parseProperties(response))
	return product.Facts{
		Name: "Apache ZooKeeper", Version: state.version, Failover: failoverOf(config), Data: dataOf(config), IsPartial: lacksQuorum,
		Settings: durabilityOf(config),
	}, nil
}

// durabilityOf knows the setting only from the configuration file, because the server does not report it.
func durabilityOf(config record.Options) []hazard.Setting {
	s := hazard.Setting{Name: "forceSync", Value: config["forceSync"]}
	if s.Value == "" {
		return nil
	}
	return []hazard.Setting{s.RiskyIf(s.Value == "no", hazard.Unsynced(hazard.LossInPowerLoss, "remove that setting"))}
}

// failoverOf is never 0, which would mean the family's failover time.
func failoverOf(config record.Options) time.Duration {
	const election = 3 * time.Second
	return max(failover(config), detectionTime(config)+election)
}

// dataOf returns the directories of the snapshots and of the transaction log.
func dataOf(config record.Options) (dirs []string) {
	for _, key := range []string{"dataDir", "dataLogDir"} {
		// The response to conf names a subdirectory.
		if dir := strings.TrimSuffix(config[key], "/version-2"); path.IsAbs(dir) {
			dirs = append(dirs, path.Clean(dir))
		}
	}
	return slices.Compact(dirs)
}

// imageVariables has the variables that set a key of zoo.cfg in the official image, and in those of Bitnami and Confluent.
var imageVariables = map[string][]string{
	"tickTime":   {"ZOO_TICK_TIME", "ZOOKEEPER_TICK_TIME"},
	"syncLimit":  {"ZOO_SYNC_LIMIT", "ZOOKEEPER_SYNC_LIMIT"},
	"dataDir":    {"ZOO_DATA_DIR", "ZOOKEEPER_DATA_DIR"},
	"dataLogDir": {"ZOO_DATA_LOG_DIR", "ZOOKEEPER_DATA_LOG_DIR"},
}

// configurationOf returns the keys of zoo.cfg that follow from how a server was started.
func configurationOf(l product.Launch) record.Options {
	config := maps.Clone(defaultTimeouts)
	if file := mountedConfiguration(l); file != "" { // the images then ignore their variables
		maps.Copy(config, parseProperties(file))
		return config
	}

	switch {
	case l.Env["BITNAMI_APP_NAME"] != "":
		config["dataDir"] = "/bitnami/zookeeper/data"
	case l.Env["COMPONENT"] == "zookeeper": // Confluent
		config["dataDir"] = "/var/lib/zookeeper/data"
		config["dataLogDir"] = "/var/lib/zookeeper/log"
	}
	for key, variables := range imageVariables {
		config[key] = cmp.Or(l.Variable(variables...), config[key])
	}
	maps.Copy(config, parseProperties(strings.Join(strings.Fields(l.Env["ZOO_CFG_EXTRA"]), "\n")))
	return config
}

// mountedConfiguration returns the content of the configuration file that the project mounts, or "".
func mountedConfiguration(l product.Launch) string {
	files := append(l.Words(), path.Join(cmp.Or(l.Env["ZOO_CONF_DIR"], "/conf"), "zoo.cfg"), "/opt/bitnami/zookeeper/conf/zoo.cfg")
	for _, file := range files {
		if extension := path.Ext(file); extension != ".cfg" && extension != ".properties" {
			continue
		}
		if content := l.ReadFile(file); content != "" {
			return content
		}
	}
	return ""
}

// parseProperties reads the lines of the form KEY=VALUE.
func parseProperties(text string) record.Options {
	properties := record.Options{}
	for line := range strings.Lines(text) {
		if key, value, found := strings.Cut(line, "="); found {
			properties[strings.TrimSpace(key)] = strings.TrimSpace(value)
		}
	}
	return properties
}
