package plankey

import (
	"regexp"
	"slices"
	"strings"
)

// harmlessVariables are the environment variables that a plan may set for a built-in target without trust. Each is a plain setting, which
// names no program, library, file or address. Loaders, shells and virtual machines have too many others to list the dangerous ones.
var harmlessVariables = []string{
	"LOG_LEVEL", "NO_COLOR", "TZ",
	"GODEBUG", "GOGC", "GOMAXPROCS", "GOMEMLIMIT", "GOTRACEBACK", "MALLOC_ARENA_MAX",
	"ETCD_AUTO_COMPACTION_MODE", "ETCD_AUTO_COMPACTION_RETENTION", "ETCD_BACKEND_BATCH_INTERVAL", "ETCD_BACKEND_BATCH_LIMIT",
	"ETCD_ELECTION_TIMEOUT", "ETCD_HEARTBEAT_INTERVAL", "ETCD_LOG_LEVEL", "ETCD_MAX_REQUEST_BYTES", "ETCD_MAX_SNAPSHOTS", "ETCD_MAX_TXN_OPS",
	"ETCD_MAX_WALS", "ETCD_PRE_VOTE", "ETCD_QUOTA_BACKEND_BYTES", "ETCD_SNAPSHOT_COUNT", "ETCD_UNSAFE_NO_FSYNC",
	"PATRONI_LOG_LEVEL", "PGDATESTYLE", "PGTZ",
	"RABBITMQ_DISTRIBUTION_BUFFER_SIZE", "RABBITMQ_MAX_NUMBER_OF_PROCESSES",
	"RAFT_LOG",
	"ZK_SERVER_HEAP",
}

// HarmlessVariables returns the environment variables that a plan may set for a built-in target without trust.
func HarmlessVariables() []string { return slices.Clone(harmlessVariables) }

// plainValue matches a single word that is no option. Start scripts put values into command lines, often without quotes.
var plainValue = regexp.MustCompile(`^([[:alnum:]][\w.,:=+/-]*)?$`)

// VariablesToTrust returns the items of a built-in target's env that are not known to be harmless. They are sorted, as in a stored run,
// so that the trust in a plan also covers its runs.
func VariablesToTrust(env []string) []string {
	isHarmless := func(variable string) bool {
		name, value, _ := strings.Cut(variable, "=")
		return slices.Contains(harmlessVariables, name) && plainValue.MatchString(value)
	}
	variables := slices.DeleteFunc(slices.Clone(env), isHarmless)
	slices.Sort(variables)
	return variables
}

// version matches a tag of a built-in target's own image.
var version = regexp.MustCompile(`^(v?\d[\w.+-]*)?$`)

// NamesImage reports whether the value of upgrade_to for a built-in target is an image, and not one of its versions.
func NamesImage(upgradeTo string) bool {
	if strings.Contains(upgradeTo, " ") { // it is the command of a user's server
		return false
	}
	return !version.MatchString(upgradeTo) || strings.HasSuffix(upgradeTo, ".tar")
}
