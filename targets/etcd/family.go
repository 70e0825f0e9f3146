package etcd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/datastore/preset"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

const (
	guarantees = "https://etcd.io/docs/v3.6/learning/api_guarantees/"
	lockNotes  = "https://etcd.io/docs/v3.6/learning/why/#notes-on-the-usage-of-lock-and-lease"
)

func family() *product.Family {
	return &product.Family{
		Manual:            notesForUsers,
		Title:             "etcd's protocol",
		Words:             []string{"etcd"},
		WithoutAssertions: []string{"etcd", "etcdctl", "etcdutl"},
		Probe:             product.Probe{Rank: product.OverHTTP, Matches: isVersion, IsForClients: isClientPort},
		About: harness.About{
			// etcd denies that a lease alone is mutually exclusive, and tells users to check revisions as fencing tokens.
			Promises:      []harness.Guarantee{harness.Linearizable, harness.StrictSerializable, harness.Fencing, harness.Expires, harness.OrderedLog},
			Source:        guarantees + " " + lockNotes,
			Documented:    map[string]string{"split lock": lockNotes},
			KnownBugs:     knownBugs(),
			LabelMessages: newLabeler,
			Recommended:   harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: time.Second},
		},
		SharesAdmin: true,
		CannotWipe:  `an etcd member cannot restart with an empty disk ("has already been bootstrapped")`,
		Login:       loginOf,
		Examine:     examine,
		IsRejection: isRejection,
	}
}

func isRejection(err error) bool {
	return errors.Is(err, rpctypes.ErrAuthFailed) || errors.Is(err, rpctypes.ErrUserEmpty) || errors.Is(err, rpctypes.ErrPermissionDenied)
}

func isVersion(response []byte) bool { return bytes.Contains(response, []byte(`"etcdserver"`)) }

// isClientPort tells the client port from the one for the other members, which reports the version too.
func isClientPort(_ []byte, send product.Sender) bool {
	response := send("GET " + probePath + " HTTP/1.1\r\nHost: capsize\r\nConnection: close\r\n\r\n")
	return bytes.HasPrefix(response, []byte("HTTP/1.")) && !bytes.HasPrefix(response, []byte("HTTP/1.1 200"))
}

// loginOf knows Bitnami's variable. The official image has none, because authentication is enabled by a request.
func loginOf(l product.Launch) product.Login {
	if password := l.Variable("ETCD_ROOT_PASSWORD"); password != "" {
		return product.Login{User: rootUser, Password: password}
	}
	return product.Login{}
}

// examine implements Family.Examine. etcd does not report its directories and timeouts, so they are taken from the launch.
func examine(ctx context.Context, s product.Server) (product.Facts, error) {
	client, err := newClient(s.Dialer("h2"), newSession(s.Login.User, s.Login.Password))
	if err != nil {
		return product.Facts{}, err
	}
	defer func() { _ = client.Close() }()
	response, err := client.etcd.Get(ctx, healthKey)
	if err != nil {
		return product.Facts{}, err
	}
	if response.Header.GetMemberId() == 0 {
		return product.Facts{Name: "etcd-compatible server", Promises: []harness.Guarantee{harness.Nothing}}, nil
	}

	// Some versions report their status only to root.
	status, _ := pb.NewMaintenanceClient(client.etcd.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	config := configurationOf(s.Launch)
	return product.Facts{
		Name: "etcd", Version: status.GetVersion(), Data: config.directories(), Failover: config.failover(), Settings: durabilityOf(s.Launch),
	}, nil
}

// durabilityOf knows the setting only from the command and the environment, because the server does not report it.
func durabilityOf(l product.Launch) []hazard.Setting {
	const noSync = "unsafe-no-fsync"
	if settingOf(l, noSync) != "true" && !slices.Contains(l.Words(), "--"+noSync) {
		return nil
	}
	return []hazard.Setting{{Name: noSync, Value: "true", Risk: new(hazard.Unsynced(hazard.LossInPowerLoss, "remove that flag"))}}
}

// configuration has the settings of a member that matter to a test. It is the zero value if they are unknown.
type configuration struct {
	Name            string `yaml:"name"`
	DataDir         string `yaml:"data-dir"`
	WALDir          string `yaml:"wal-dir"`
	ElectionTimeout int    `yaml:"election-timeout"` // in milliseconds
}

// bitnamiDataDir is set by the entry point of Bitnami's image, so it is not among the variables of the launch.
const bitnamiDataDir = "/bitnami/etcd/data"

// configurationOf follows etcd: a configuration file replaces all flags and variables.
func configurationOf(l product.Launch) configuration {
	const defaultName = "default"
	if file := settingOf(l, "config-file"); file != "" {
		var c configuration
		text := l.ReadFile(file)
		if text == "" || yaml.Unmarshal([]byte(text), &c) != nil {
			return configuration{}
		}
		c.Name = cmp.Or(c.Name, defaultName)
		return c
	}

	c := configuration{Name: cmp.Or(settingOf(l, "name"), defaultName), DataDir: settingOf(l, "data-dir"), WALDir: settingOf(l, "wal-dir")}
	c.ElectionTimeout, _ = strconv.Atoi(settingOf(l, "election-timeout")) // 0 stands for the default
	if c.DataDir == "" && l.Env["BITNAMI_APP_NAME"] == "etcd" {
		c.DataDir = bitnamiDataDir
	}
	return c
}

// settingOf returns the value of a flag, or else of its variable.
func settingOf(l product.Launch, name string) string {
	variable := "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	return cmp.Or(l.Flag("--"+name, "-"+name), l.Env[variable])
}

// directories returns where the member keeps its data. A path may be relative to the working directory, as the default is.
func (c configuration) directories() []string {
	if c.Name == "" {
		return nil
	}
	all := []string{cmp.Or(c.DataDir, c.Name+".etcd")}
	if c.WALDir != "" {
		all = append(all, c.WALDir)
	}
	return all
}

func (c configuration) failover() time.Duration {
	return preset.RaftFailover(time.Duration(c.ElectionTimeout) * time.Millisecond)
}
