package rabbitmq

import (
	"bytes"
	"cmp"
	"context"
	"path"
	"regexp"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// defaultTickTime is the broker's own default, in seconds.
const defaultTickTime = "60"

const cannotWipe = "a RabbitMQ node with an empty disk cannot rejoin until it has been removed from the cluster"

func family() *product.Family {
	return &product.Family{
		Manual:    notesForUsers,
		Title:     "AMQP",
		Words:     []string{"rabbitmq"},
		Probe:     product.Probe{Request: "AMQP\x00\x00\x09\x01", Matches: isConnectionStart},
		PeerPorts: []int{4369, 25672}, // Erlang's port mapper, and its distribution
		About: harness.About{
			Promises:    []harness.Guarantee{harness.Durable},
			Source:      quorumQueues,
			KnownBugs:   knownBugs(),
			Startup:     30 * time.Second, // while other runs share two cores
			Failover:    failover(record.Options{tickTime: defaultTickTime}),
			Recommended: harness.Recommendation{Workload: "unordered-queue", Rate: 50, OpTimeout: 2 * time.Second},
		},
		CannotWipe: cannotWipe,
		Login:      login,
		Examine:    examine,
	}
}

// isConnectionStart reports whether a reply begins as that of an AMQP 0-9-1 server must. A server of another version sends its own header.
func isConnectionStart(data []byte) bool {
	const headerSize, methodOnChannelZero, connectionStart = 7, "\x01\x00\x00", "\x00\x0a\x00\x0a"
	return len(data) > headerSize && bytes.HasPrefix(data, []byte(methodOnChannelZero)) &&
		bytes.HasPrefix(data[headerSize:], []byte(connectionStart))
}

// login reads the variables of the official image, then those of Bitnami's image, and then the configuration file.
func login(l product.Launch) product.Login {
	config := configurationOf(l)
	found := product.Login{
		User:     cmp.Or(l.Variable("RABBITMQ_DEFAULT_USER", "RABBITMQ_USERNAME"), config["default_user"]),
		Password: cmp.Or(l.Variable("RABBITMQ_DEFAULT_PASS", "RABBITMQ_PASSWORD"), config["default_pass"]),
		Database: cmp.Or(l.Variable("RABBITMQ_DEFAULT_VHOST", "RABBITMQ_VHOST"), config["default_vhost"]),
	}
	if isBitnami(l) {
		found.User = cmp.Or(found.User, "user")
		found.Password = cmp.Or(found.Password, "bitnami")
	}
	return found
}

func isBitnami(l product.Launch) bool { return l.Env["BITNAMI_APP_NAME"] != "" }

// examine takes the timeouts and the directories from how the broker was started, because AMQP has no request for them.
func examine(ctx context.Context, server product.Server) (product.Facts, error) {
	c := &Client{login: server.Login, dial: server.Dialer()}
	facts := product.Facts{Failover: failoverOf(server.Launch), Data: dataOf(server.Launch)}
	err := c.once(ctx, func(s *session) error {
		facts.Name = cmp.Or(s.property("product"), "AMQP broker")
		facts.Version = s.property("version")
		return nil
	})
	if err != nil {
		return product.Facts{}, err
	}
	return facts, nil
}

var tickTimeArgument = regexp.MustCompile(`-kernel\s+` + tickTime + `\s+(\d+)`)

func failoverOf(l product.Launch) time.Duration {
	seconds := cmp.Or(configurationOf(l)[tickTime], defaultTickTime)
	if match := tickTimeArgument.FindStringSubmatch(l.Env["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"]); match != nil {
		seconds = match[1]
	}
	return failover(record.Options{tickTime: seconds})
}

// dataOf returns the directory of the node's database, and that of the quorum queues if it is configured separately.
func dataOf(l product.Launch) (dirs []string) {
	usual := "/var/lib/rabbitmq/mnesia"
	if isBitnami(l) {
		usual = "/bitnami/rabbitmq/mnesia"
	}
	database := cmp.Or(l.Variable("RABBITMQ_MNESIA_DIR", "RABBITMQ_MNESIA_BASE"), usual)
	queues := cmp.Or(configurationOf(l)["raft.data_dir"], l.Variable("RABBITMQ_QUORUM_DIR"))
	for _, dir := range []string{database, queues} {
		if path.IsAbs(dir) {
			dirs = append(dirs, path.Clean(dir))
		}
	}
	return dirs
}

// interpolation matches an environment variable in rabbitmq.conf.
var interpolation = regexp.MustCompile(`\$\(\w+\)`)

// configurationOf returns the keys of the rabbitmq.conf that the project mounts.
func configurationOf(l product.Launch) map[string]string {
	main := cmp.Or(l.Env["RABBITMQ_CONFIG_FILE"], "/etc/rabbitmq/rabbitmq.conf")
	files := []string{strings.TrimSuffix(main, ".conf") + ".conf", "/etc/rabbitmq/conf.d/10-defaults.conf"}
	if isBitnami(l) {
		files = append(files, "/bitnami/rabbitmq/conf/rabbitmq.conf", "/bitnami/rabbitmq/conf/custom.conf")
	}

	config := map[string]string{}
	for _, file := range files {
		for line := range strings.Lines(l.ReadFile(file)) {
			if key, value, found := strings.Cut(line, "="); found {
				config[strings.TrimSpace(key)] = configValue(value, l.Env)
			}
		}
	}
	return config
}

// configValue returns a value without its quotes or its comment, and with its variables replaced.
func configValue(text string, env map[string]string) string {
	end := "#"
	text, isQuoted := strings.CutPrefix(strings.TrimSpace(text), "'")
	if isQuoted {
		end = "'"
	}
	text, _, _ = strings.Cut(text, end)
	return interpolation.ReplaceAllStringFunc(strings.TrimSpace(text), func(variable string) string {
		return env[strings.Trim(variable, "$()")]
	})
}
