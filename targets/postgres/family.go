package postgres

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	reliability           = "https://www.postgresql.org/docs/17/wal-reliability.html"
	cockroachTransactions = "https://www.cockroachlabs.com/docs/stable/transactions"
	yugabyteTransactions  = "https://docs.yugabyte.com/stable/architecture/transactions/transactions-overview/"
)

// These servers do not tell an ordinary login their timeouts. By default, a lease of CockroachDB lasts up to 9 s, and YugabyteDB
// elects a leader after 3 s.
const (
	cockroachFailover = 15 * time.Second
	yugabyteFailover  = 10 * time.Second
)

func family() *product.Family {
	return &product.Family{
		Manual: notesForUsers,
		Title:  "PostgreSQL's protocol",
		Words: []string{
			"postgres", "postgresql", "postgis", "timescaledb", "patroni", "spilo", "cockroach", "cockroachdb", "yugabyte", "yugabyted",
		},
		// CockroachDB serves gRPC on the same port.
		Probe: product.Probe{Rank: product.BesideGRPC, Request: sslRequest, Matches: isSSLResponse},
		About: harness.About{
			Routed: true, // a standby's clients write to its primary
			// Linearizability is not among them, because a primary that has been replaced serves reads until it notices.
			Promises:    []harness.Guarantee{harness.Serializable, harness.Durable, harness.DefiniteErrors},
			Source:      strings.Join([]string{isolation, reliability, replicationModes, cockroachTransactions, yugabyteTransactions}, " "),
			Recommended: harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: 2 * time.Second},
		},
		CannotWipe:  "a primary that restarts with an empty disk would create a new, empty database",
		Login:       login,
		Examine:     examine,
		IsRejection: isRejection,
		OpenSession: openSession,
	}
}

// sslRequest asks whether the server supports TLS, to which it responds with one byte.
const sslRequest = "\x00\x00\x00\x08\x04\xd2\x16\x2f"

func isSSLResponse(reply []byte) bool { return string(reply) == "S" || string(reply) == "N" }

func examine(ctx context.Context, s product.Server) (product.Facts, error) {
	access := withDefaults(nodes.Access{User: s.Login.User, Password: s.Login.Password, Database: s.Login.Database})
	c, err := connect(ctx, dialer(s, s.Port), access, s.TLS)
	if err != nil {
		return product.Facts{}, err
	}
	defer func() { _ = c.Close() }()

	version, err := c.optionalValue(ctx, "SELECT version()")
	if err != nil {
		return product.Facts{}, err
	}
	server := parseIdentity(version)
	facts := product.Facts{Name: server.name, Version: server.version}
	if server.name == cockroachName {
		facts.Failover = cockroachFailover
		facts.Data = cockroachData(s.Launch)
		return facts, nil
	}

	// The view leaves the row out if the login may not read it.
	directory, err := c.optionalValue(ctx, "SELECT setting FROM pg_settings WHERE name = 'data_directory'")
	if err != nil {
		return product.Facts{}, err
	}
	if server.name == yugabyteName {
		facts.Failover = yugabyteFailover
		facts.Data = yugabyteData(s.Launch, directory)
		return facts, nil
	}
	facts.Data = postgresData(s.Launch, directory)

	conninfo, err := c.optionalValue(ctx, selectConninfo)
	if err != nil {
		return product.Facts{}, err
	}
	facts.Source = hostIn(conninfo)
	if facts.Settings, err = c.durability(ctx); err != nil {
		return product.Facts{}, err
	}

	if api, found := findPatroni(ctx, s); found {
		facts.Name = "PostgreSQL with Patroni"
		facts.Failover, err = patroniFailover(ctx, api)
		return facts, cmp.Or(err, ctx.Err())
	}
	hasRepmgr, err := c.hasRepmgr(ctx)
	if hasRepmgr {
		facts.Name = "PostgreSQL with repmgr"
		facts.Failover = repmgrFailover(s.Launch)
	}
	return facts, cmp.Or(err, ctx.Err())
}

func dialer(s product.Server, port int) nodes.Dialer {
	return func(ctx context.Context) (net.Conn, error) { return s.Dial(ctx, port) }
}

// optionalValue returns the result of a statement, or "" if the server does not support it.
func (c conn) optionalValue(ctx context.Context, statement string) (string, error) {
	rows, err := c.Query(ctx, statement)
	said, isServers := errors.AsType[*pgconn.PgError](err)
	if errors.Is(err, harness.ErrUnsupported) || isServers && said.Code == undefinedTable {
		return "", nil
	}
	return strings.Join(slices.Concat(rows...), " "), err
}

// absolute returns the paths that are absolute.
func absolute(paths ...string) []string {
	var kept []string
	for _, p := range paths {
		if path.IsAbs(p) {
			kept = append(kept, path.Clean(p))
		}
	}
	return kept
}

func postgresData(l product.Launch, reported string) []string {
	data := cmp.Or(reported, l.Variable("PATRONI_POSTGRESQL_DATA_DIR"), readPatroniFile(l).PostgreSQL.DataDir, l.Flag("-D"),
		l.Variable("PGDATA", "POSTGRESQL_DATA_DIR"))
	return absolute(data, l.Variable("POSTGRES_INITDB_WALDIR", "POSTGRESQL_INITDB_WAL_DIR"))
}

// cockroachData reads the flag --store, whose value is a path or has the form "path=DIR,attrs=ssd".
func cockroachData(l product.Launch) []string {
	const workingDirectory = "/cockroach" // of the official image
	for field := range strings.SplitSeq(cmp.Or(l.Flag("--store", "-s"), "cockroach-data"), ",") {
		directory := strings.TrimPrefix(field, "path=")
		switch {
		case strings.Contains(directory, "="):
		case path.IsAbs(directory):
			return absolute(directory)
		default:
			return absolute(path.Join(workingDirectory, directory))
		}
	}
	return nil // the store is in memory
}

// yugabyteData returns the directories of the tablets. The directory that the SQL layer reports is inside the first of them.
func yugabyteData(l product.Launch, reported string) []string {
	if directories := l.Flag("--fs_data_dirs"); directories != "" {
		return absolute(slices.Concat(strings.Split(directories, ","), strings.Split(l.Flag("--fs_wal_dirs"), ","))...)
	}
	if reported != "" {
		return absolute(path.Dir(reported))
	}
	return absolute(cmp.Or(l.Flag("--data_dir"), l.Flag("--base_dir")))
}

// findPatroni returns the dialer for Patroni's REST API, if one of the server's other ports has it.
func findPatroni(ctx context.Context, s product.Server) (api nodes.Dialer, found bool) {
	for _, port := range s.Ports {
		if port != s.Port && isPatroni(ctx, dialer(s, port)) {
			return dialer(s, port), true
		}
	}
	return nil, false
}

func isPatroni(ctx context.Context, dial nodes.Dialer) bool {
	const timeout = 2 * time.Second // another protocol may never respond
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	_, body, _ := nodes.Get(ctx, dial, "/patroni") // the body identifies Patroni, whatever the status
	var status struct{ Patroni struct{ Version string } }
	return json.Unmarshal(body, &status) == nil && status.Patroni.Version != ""
}

func patroniFailover(ctx context.Context, api nodes.Dialer) (time.Duration, error) {
	_, body, err := nodes.Get(ctx, api, "/config")
	if err != nil {
		return 0, fmt.Errorf("cannot get Patroni's configuration: %w", err)
	}
	var config map[string]any
	if err := json.Unmarshal(body, &config); err != nil {
		return 0, fmt.Errorf("cannot read Patroni's configuration: %w", err)
	}

	timeouts := record.Options{}
	for _, timeout := range patroniTimeouts {
		timeouts[timeout.Name] = timeout.Default
		if value := config[timeout.Name]; value != nil {
			timeouts[timeout.Name] = fmt.Sprint(value)
		}
	}
	return failover(timeouts), nil
}

// durability returns the settings that decide which commits survive.
func (c conn) durability(ctx context.Context) ([]hazard.Setting, error) {
	all := []hazard.Setting{{Name: "fsync"}, {Name: "synchronous_commit"}}
	harms := []hazard.Harm{hazard.LossInPowerLoss, hazard.LossInCrash}
	for i, s := range all {
		value, err := c.optionalValue(ctx, "SELECT setting FROM pg_settings WHERE name = '"+s.Name+"'")
		if err != nil || value == "" {
			return nil, err
		}
		s.Value = value
		all[i] = s.RiskyIf(value == "off", hazard.Unsynced(harms[i], "set it to on"))
	}
	return all, nil
}
