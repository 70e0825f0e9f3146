package redis

import (
	"cmp"
	"context"
	"errors"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/hazard"
	known "github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
)

// persistencePage says that with appendfsync always, a server syncs its append-only file before it replies.
const persistencePage = "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/"

// anyReply matches a status, an error or a string. The binary greeting of Galera's replication port also begins with "$".
var anyReply = regexp.MustCompile(`^([+-][^\x00]*|\$-?\d+)\r\n`)

// family promises what holds without automatic failover. Sentinel and Redis Cluster replace that promise.
func family() *known.Family {
	return &known.Family{
		Manual: notesForUsers,
		Title:  "the Redis protocol",
		Words:  []string{"redis", "valkey"},
		// Small Redis servers often crash on other input, whereas HTTP servers reject a PING.
		Probe: known.Probe{Rank: known.Fragile, Request: "*1\r\n$4\r\nPING\r\n", Matches: anyReply.Match},
		About: harness.About{
			Routed:      true, // to the primary, or to the owner of the key's slot
			Promises:    []harness.Guarantee{harness.Durable},
			Source:      persistencePage + " " + redis.sentinelPage + " " + redis.clusterPage,
			KnownBugs:   knownBugs(),
			Recommended: harness.Recommendation{Workload: "set", Rate: 50, OpTimeout: time.Second},
		},
		Login:       loginOf,
		Examine:     examine,
		IsRejection: isRejection,
		CannotMove:  cannotMove,
	}
}

const identifiedByAddress = "the nodes of a Redis Cluster meet and remember each other by IP address"

// cannotMove recognizes cluster mode. Bitnami's image for it takes the list of members from a variable.
func cannotMove(l known.Launch) string {
	const directive = "cluster-enabled"
	if cmp.Or(flagOf(l, directive), configured(l, directive)) == "yes" || l.Variable("REDIS_NODES", "VALKEY_NODES") != "" {
		return identifiedByAddress
	}
	return ""
}

// isRejection recognizes a missing password, a wrong one, and the protected mode.
func isRejection(err error) bool {
	reply, _ := errors.AsType[resp.Error](err)
	code, _, _ := strings.Cut(string(reply), " ")
	return code == "NOAUTH" || code == "WRONGPASS" || code == "DENIED"
}

// examine implements Family.Examine.
func examine(ctx context.Context, s known.Server) (known.Facts, error) {
	facts, err := examineAs(ctx, s, s.Login)
	if own := loginOf(s.Launch); err != nil && own != s.Login {
		// A plan's login is for the servers that hold the data. A sentinel has its own.
		if monitor, ownErr := examineAs(ctx, s, own); ownErr == nil && monitor.IsMonitor {
			return monitor, nil
		}
	}
	return facts, err
}

func examineAs(ctx context.Context, s known.Server, login known.Login) (known.Facts, error) {
	conn := resp.NewConn(s.Dialer(), resp.AuthArguments(login.User, login.Password)...)
	defer func() { _ = conn.Close() }()
	text, err := driver.String(conn.Do(ctx, "INFO", "server"))
	if err != nil && !errors.Is(err, harness.ErrUnsupported) {
		return known.Facts{}, err
	}

	info := resp.Fields(text)
	facts := identify(info)
	mode := cmp.Or(info["server_mode"], info["redis_mode"])
	if mode == "sentinel" {
		return asSentinel(ctx, conn, facts)
	}

	dir, err := directiveOf(ctx, conn, s.Launch, "dir")
	if err != nil {
		return known.Facts{}, err
	}
	if path.IsAbs(dir) {
		facts.Data = []string{dir}
	}
	if facts.Settings, err = persistenceOf(ctx, conn, s.Launch); err != nil {
		return known.Facts{}, err
	}
	if mode == "cluster" {
		return asClusterNode(ctx, conn, s.Launch, facts)
	}

	text, _ = driver.String(conn.Do(ctx, "INFO", "replication")) // an imitation may lack the section
	facts.Source = resp.Fields(text)["master_host"]
	return facts, nil
}

// identify returns the product that has this section "server" of INFO. Other servers also report a redis_version, but the promises of
// Redis are not theirs.
func identify(info map[string]string) known.Facts {
	otherVersion := cmp.Or(info["dragonfly_version"], info["kvrocks_version"], info["garnet_version"])
	switch {
	case otherVersion != "" || info["redis_version"] == "":
		return known.Facts{Name: "Redis-compatible server", Version: otherVersion, Promises: []harness.Guarantee{harness.Nothing}}
	case info["valkey_version"] != "":
		return known.Facts{Name: "Valkey", Version: info["valkey_version"]}
	}
	return known.Facts{Name: "Redis", Version: info["redis_version"]}
}

// asSentinel completes the facts of a sentinel. If it monitors several primaries, the slowest failover counts.
func asSentinel(ctx context.Context, conn *resp.Conn, facts known.Facts) (known.Facts, error) {
	primaries, err := driver.Values(conn.Do(ctx, "SENTINEL", "MASTERS"))
	if err != nil && !errors.Is(err, harness.ErrUnsupported) {
		return known.Facts{}, err
	}
	var longest time.Duration
	for _, primary := range primaries {
		fields, _ := driver.StringMap(primary, nil) // the default applies if they are malformed
		longest = max(longest, parseMilliseconds(fields["down-after-milliseconds"]))
	}

	facts.Name += " Sentinel"
	facts.IsMonitor = true
	facts.Promises = []harness.Guarantee{harness.Nothing}
	facts.Failover = cmp.Or(longest, parseMilliseconds(downAfter.Default)) + electionMargin
	return facts, nil
}

// asClusterNode completes the facts of a server in cluster mode.
func asClusterNode(ctx context.Context, conn *resp.Conn, launch known.Launch, facts known.Facts) (known.Facts, error) {
	timeout, err := directiveOf(ctx, conn, launch, nodeTimeout.Name)
	if err != nil {
		return known.Facts{}, err
	}

	facts.Name += " Cluster"
	facts.Promises = []harness.Guarantee{harness.Nothing}
	facts.Failover = failoverWithNodeTimeout(cmp.Or(parseMilliseconds(timeout), parseMilliseconds(nodeTimeout.Default)))
	return facts, nil
}

// directiveOf returns the value of a directive in the running server. If CONFIG is disabled, it returns the value at the launch, or "".
func directiveOf(ctx context.Context, conn *resp.Conn, launch known.Launch, name string) (string, error) {
	reply, err := conn.Do(ctx, "CONFIG", "GET", name)
	if err != nil && (resp.Refused(err) || !errors.As(err, new(resp.Error))) {
		return "", err
	}
	values, _ := driver.StringMap(reply, err)
	return cmp.Or(values[name], flagOf(launch, name), configured(launch, name)), nil
}

// parseMilliseconds returns 0 for a text that is not a positive number.
func parseMilliseconds(text string) time.Duration {
	count, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return 0
	}
	return time.Duration(count) * time.Millisecond
}

// persistenceOf returns nothing for a server that hides its directives, or has others.
func persistenceOf(ctx context.Context, conn *resp.Conn, launch known.Launch) ([]hazard.Setting, error) {
	mode, err := directiveOf(ctx, conn, launch, "appendonly")
	if err != nil || mode == "" {
		return nil, err
	}
	log := hazard.Setting{Name: "appendonly", Value: mode}
	if mode != "yes" {
		return []hazard.Setting{log.RiskyIf(true, hazard.Unsynced(hazard.LossInCrash, "set appendonly yes and appendfsync always"))}, nil
	}

	policy, err := directiveOf(ctx, conn, launch, "appendfsync")
	sync := hazard.Setting{Name: "appendfsync", Value: cmp.Or(policy, "everysec")}
	return []hazard.Setting{log, sync.RiskyIf(policy != "always", hazard.Unsynced(hazard.LossInPowerLoss, "set it to always"))}, err
}
