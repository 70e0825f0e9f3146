package nats

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func family() *product.Family {
	return &product.Family{
		Manual:            notesForUsers,
		Title:             "the NATS protocol",
		Words:             []string{"nats"},
		WithoutAssertions: []string{"nats-server"},
		Probe:             product.Probe{Rank: product.Greeting, Matches: isInfo, IsForClients: isInfoForClients},
		About: harness.About{
			// These hold for every workload. Linearizable writes and monotonic reads hold for a bucket, but not for a queue, whose
			// messages may be delivered again. No configuration gives definite errors: see refusals.
			Promises:      []harness.Guarantee{harness.Durable, harness.OneOrder, harness.Gapless, harness.InOrder, harness.Fencing},
			Source:        sources + " " + overview + "/consumers",
			Documented:    map[string]string{"stale read": overview, "missed own write": overview},
			KnownBugs:     knownBugs(),
			LabelMessages: newLabeler,
			Failover:      longCut,
			Recommended:   harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: writeTimeout},
		},
		Login:       login,
		Examine:     examine,
		IsRejection: func(err error) bool { return errors.Is(err, nats.ErrAuthorization) },
	}
}

func isInfo(greeting []byte) bool { return bytes.HasPrefix(greeting, []byte("INFO {")) }

// isInfoForClients tells the INFO of the client port from those for routes and gateways, which assign no ID, and for leaf nodes.
func isInfoForClients(greeting []byte, _ product.Sender) bool {
	var info struct {
		ClientID uint64   `json:"client_id"`
		LeafURLs []string `json:"leafnode_urls"`
	}
	document := bytes.TrimPrefix(greeting, []byte("INFO "))
	err := json.NewDecoder(bytes.NewReader(document)).Decode(&info)
	return err == nil && info.ClientID != 0 && len(info.LeafURLs) == 0
}

// login returns the login of a server. The official image has no variables, so those of Bitnami's image come first.
func login(l product.Launch) product.Login {
	if slices.Contains([]string{"yes", "true", "1"}, strings.ToLower(l.Variable("NATS_ENABLE_AUTH"))) {
		if token := l.Variable("NATS_TOKEN"); token != "" {
			return product.Login{Password: token}
		}
		return product.Login{User: cmp.Or(l.Variable("NATS_USERNAME"), "nats"), Password: l.Variable("NATS_PASSWORD")}
	}
	if user := flagValue(l, "user"); user != "" {
		return product.Login{User: user, Password: flagValue(l, "pass")}
	}
	if token := flagValue(l, "auth"); token != "" {
		return product.Login{Password: token}
	}
	return configuredLogin(configurationOf(l))
}

// flagValue returns the value of a flag of the server, which may have one dash or two.
func flagValue(l product.Launch, names ...string) string {
	var spellings []string
	for _, name := range names {
		spellings = append(spellings, "-"+name, "--"+name)
	}
	return l.Flag(spellings...)
}

// configurationOf returns the configuration file that the project mounts, or nil.
func configurationOf(l product.Launch) block {
	for _, file := range []string{flagValue(l, "c", "config"), "/bitnami/nats/conf/nats-server.conf"} {
		// The official image starts in the root directory.
		if file != "" && l.ReadFile(path.Join("/", file)) != "" {
			return readConfiguration(l, path.Join("/", file))
		}
	}
	return nil
}

// configuredLogin returns the login of the first user that may use JetStream, or else of any user outside the system account.
func configuredLogin(config block) product.Login {
	authorization := config.block("authorization")
	if token := authorization.text("token"); token != "" && !isHashed(token) {
		return product.Login{Password: token}
	}

	global := append([]block{authorization}, authorization.blocks("users")...)
	var enabled, others []block
	accounts := config.block("accounts")
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		account := accounts.block(name)
		switch {
		case name == cmp.Or(config.text("system_account", "system"), "$SYS"): // it cannot have streams
		case account.value("jetstream") != nil && !strings.HasPrefix(account.text("jetstream"), "disable"):
			enabled = append(enabled, account.blocks("users")...)
		default:
			others = append(others, account.blocks("users")...)
		}
	}

	for _, user := range slices.Concat(enabled, global, others) {
		found := product.Login{User: user.text("user", "username"), Password: user.text("password", "pass")}
		if found.User != "" && !isHashed(found.Password) {
			return found
		}
	}
	return product.Login{}
}

// isHashed reports whether a secret is a bcrypt hash, with which no client can log in.
func isHashed(secret string) bool { return strings.HasPrefix(secret, "$2") }

func examine(ctx context.Context, s product.Server) (product.Facts, error) {
	c := &Client{
		dial:    func(ctx context.Context) (net.Conn, error) { return s.Dial(ctx, s.Port) },
		options: loginOptions(s.Login.User, s.Login.Password),
	}
	if s.TLS != nil {
		c.secure(s.TLS)
	}
	defer func() { _ = c.Close() }()
	server, err := c.identify(ctx)
	if err != nil {
		return product.Facts{}, err
	}

	if !server.hasJetStream {
		return product.Facts{Name: "NATS", Version: server.version}, nil
	}
	store := cmp.Or(reportedStore(ctx, s), configuredStore(s.Launch))
	facts := product.Facts{Name: "NATS JetStream", Version: server.version, Failover: longCut} // its election timeouts are constants
	facts.Settings = durabilityOf(s.Launch)
	if path.IsAbs(store) {
		facts.Data = []string{store}
	}
	return facts, nil
}

// monitorTimeout is how long a port has to show that it is the monitoring port.
const monitorTimeout = time.Second

// reportedStore returns JetStream's directory if the server has a monitoring port, and otherwise "".
func reportedStore(ctx context.Context, s product.Server) string {
	for _, port := range s.Ports {
		if port == s.Port {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, monitorTimeout)
		_, body, err := nodes.Get(asking, func(ctx context.Context) (net.Conn, error) { return s.Dial(ctx, port) }, "/jsz")
		cancel()

		var response struct {
			Config struct {
				StoreDir string `json:"store_dir"`
			}
		}
		if err == nil && json.Unmarshal(body, &response) == nil {
			return response.Config.StoreDir
		}
	}
	return ""
}

// configuredStore returns JetStream's directory according to the server's flags and configuration file.
func configuredStore(l product.Launch) string {
	config := configurationOf(l)
	parent := cmp.Or(flagValue(l, "sd", "store_dir"), config.block("jetstream").text("store_dir", "storedir", "store"),
		config.text("store_dir", "storedir"))
	if parent == "" && l.Env["BITNAMI_APP_NAME"] != "" {
		parent = "/bitnami/nats/data"
	}
	if parent == "" {
		parent = path.Join(cmp.Or(l.Env["TMPDIR"], "/tmp"), "nats")
	}
	return path.Join(parent, "jetstream")
}

// durabilityOf returns nothing if the configuration is a file of the image, which cannot be read.
func durabilityOf(l product.Launch) []hazard.Setting {
	const defaultInterval = "2m"
	config := configurationOf(l)
	if config == nil && flagValue(l, "c", "config") != "" {
		return nil
	}
	interval := cmp.Or(config.block("jetstream").text("sync_interval", "sync"), defaultInterval)
	s := hazard.Setting{Name: "sync_interval", Value: interval}
	return []hazard.Setting{s.RiskyIf(interval != "always", hazard.Unsynced(hazard.LossInPowerLoss, "set it to always"))}
}
