package mariadb

import (
	"cmp"
	"context"
	"errors"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	mariadbName = "MariaDB"
	mysqlName   = "MySQL"
	tidbName    = "TiDB"
)

const (
	innodbACID    = "https://dev.mysql.com/doc/refman/8.4/en/mysql-acid.html"
	innodbLevels  = "https://dev.mysql.com/doc/refman/8.4/en/innodb-transaction-isolation-levels.html"
	groupRestart  = "https://dev.mysql.com/doc/refman/8.4/en/group-replication-restarting-group.html"
	tidbIsolation = "https://docs.pingcap.com/tidb/stable/transaction-isolation-levels"
)

// tidbFailover is TiKV's default election timeout of 10 to 20 s, which the SQL servers do not report.
const tidbFailover = 20 * time.Second

func family() *product.Family {
	return &product.Family{
		Manual: notesForUsers,
		Title:  "MySQL's protocol",
		Words:  []string{"mysql", "mysqld", "mariadb", "mariadbd", "galera", "percona", "tidb"},
		Probe:  product.Probe{Rank: product.Greeting, Matches: isGreeting, Finish: finishHandshake},
		// These are Galera's. A connection to port 4444 aborts a state transfer.
		PeerPorts: []int{4444, 4567, 4568},
		About: harness.About{
			Routed: true, // a replica's clients are taken to its primary
			// At the default level, REPEATABLE READ, the writes of InnoDB and of TiDB's pessimistic transactions act on the latest rows
			// instead of the snapshot. So updates can be lost, and no more than read committed is certain.
			Promises:       []harness.Guarantee{harness.ReadCommitted, harness.Durable, harness.DefiniteErrors},
			Source:         strings.Join([]string{innodbACID, innodbLevels, limitations, reference, tidbIsolation}, " "),
			ManualRecovery: bootstrap, // unless an inspection shows that the servers are not Galera's
			KnownBugs:      knownBugs(),
			Recommended:    harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: 2 * time.Second},
		},
		CannotWipe:  "with an empty disk, a primary would create a new database, and Galera's first node a second cluster",
		Harmless:    harmless,
		Login:       login,
		Examine:     examine,
		IsRejection: isRejection,
		OpenSession: openSession,
	}
}

func isRejection(err error) bool {
	return hasCode(err, deniedCodes...) || errors.Is(err, harness.ErrUnsupported)
}

// login reads the variables of the official images and of Bitnami's. It prefers root, who may ask about the replication.
func login(l product.Launch) product.Login {
	variable := func(suffix string) string { return l.Variable("MARIADB_"+suffix, "MYSQL_"+suffix) }
	root := product.Login{
		User:     cmp.Or(variable("ROOT_USER"), variable("MASTER_ROOT_USER"), own.User),
		Password: cmp.Or(variable("ROOT_PASSWORD"), variable("MASTER_ROOT_PASSWORD")), // Bitnami's replicas have only the second
		Database: variable("DATABASE"),
	}
	user := product.Login{User: variable("USER"), Password: variable("PASSWORD"), Database: root.Database}

	allowsEmpty := cmp.Or(variable("ALLOW_EMPTY_ROOT_PASSWORD"), variable("ALLOW_EMPTY_PASSWORD"), l.Variable("ALLOW_EMPTY_PASSWORD")) != ""
	isKnown := (root.Password != "" || allowsEmpty) && variable("RANDOM_ROOT_PASSWORD") == ""
	isLocal := slices.Contains([]string{"localhost", "127.0.0.1"}, variable("ROOT_HOST"))
	switch {
	case isKnown && !isLocal:
		return root
	case user.User != "":
		return user
	}
	return product.Login{Database: root.Database}
}

// parseVersion reads the result of VERSION(). TiDB's begins with the version of MySQL that it imitates.
func parseVersion(version string) (name, number string) {
	if _, rest, isTiDB := strings.Cut(version, "-TiDB-"); isTiDB {
		return tidbName, strings.TrimPrefix(rest, "v")
	}
	number, _, _ = strings.Cut(version, "-")
	if strings.Contains(version, mariadbName) {
		return mariadbName, number
	}
	return mysqlName, number
}

// expelTimeout is the variable that says how long Group Replication waits before it removes a member that it suspects.
const expelTimeout = "group_replication_member_expel_timeout"

func examine(ctx context.Context, s product.Server) (product.Facts, error) {
	dial := func(ctx context.Context) (net.Conn, error) { return s.Dial(ctx, s.Port) }
	c, err := connect(ctx, dial, nodes.Access{User: cmp.Or(s.Login.User, own.User), Password: s.Login.Password}, s.TLS)
	if err != nil {
		return product.Facts{}, err
	}
	defer func() { _ = c.Close() }()
	return c.facts(ctx, s.Launch)
}

func (c conn) facts(ctx context.Context, l product.Launch) (product.Facts, error) {
	component, err := c.galeraComponent(ctx)
	if err != nil {
		return product.Facts{}, err
	}
	variables, err := c.show(ctx, "VARIABLES", "version", providerOptions, groupName, expelTimeout, flushAtCommit,
		"datadir", "innodb_data_home_dir", "innodb_log_group_home_dir", "log_bin_basename")
	if err != nil {
		return product.Facts{}, err
	}

	name, version := parseVersion(variables["version"])
	facts := product.Facts{Name: name, Version: version, Data: dataDirectories(l, variables), Settings: durabilityOf(variables)}
	switch {
	case name == tidbName:
		facts.Failover = tidbFailover
		facts.Data = nil // TiKV has the data, and datadir is a dummy
		facts.Settings = nil
	case component != "":
		facts.Name += " Galera Cluster"
		facts.ManualRecovery = bootstrap
		facts.Failover = failover(record.Options{providerOptions: variables[providerOptions]})
	case variables[groupName] != "":
		facts.Name += " Group Replication"
		facts.Failover = groupFailover(variables)
		facts.ManualRecovery = groupRestart
	default: // nothing replaces a primary, so there is no failover to wait for
		role, err := c.role(ctx)
		if err != nil {
			return product.Facts{}, err
		}
		facts.Source = role.Source
	}
	return facts, nil
}

const flushAtCommit = "innodb_flush_log_at_trx_commit"

func durabilityOf(variables namedValues) []hazard.Setting {
	s := hazard.Setting{Name: flushAtCommit, Value: variables[flushAtCommit]}
	if s.Value == "" {
		return nil
	}
	s = s.RiskyIf(s.Value == "0", hazard.Unsynced(hazard.LossInCrash, "set it to 1"))
	return []hazard.Setting{s.RiskyIf(s.Value == "2", hazard.Unsynced(hazard.LossInPowerLoss, "set it to 1"))}
}

func groupFailover(variables namedValues) time.Duration {
	const detection = 5 * time.Second // not configurable
	const election = 5 * time.Second
	seconds, _ := strconv.Atoi(variables[expelTimeout]) // servers without the variable do not wait
	return detection + time.Duration(seconds)*time.Second + election
}

// dataDirectories returns the data directory, and those of the logs if they are outside it.
func dataDirectories(l product.Launch, variables namedValues) []string {
	candidates := []string{
		cmp.Or(variables["datadir"], l.Flag("--datadir")),
		variables["innodb_data_home_dir"],
		variables["innodb_log_group_home_dir"],
		path.Dir(variables["log_bin_basename"]),
	}

	var directories []string
	for _, candidate := range candidates {
		candidate = path.Clean(candidate)
		contains := func(directory string) bool { return strings.HasPrefix(candidate+"/", directory+"/") }
		if path.IsAbs(candidate) && !slices.ContainsFunc(directories, contains) {
			directories = append(directories, candidate)
		}
	}
	return directories
}
