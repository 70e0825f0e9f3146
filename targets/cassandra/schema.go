package cassandra

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

// table holds the objects of one datatype, by the columns key and value.
type table struct {
	datatype string // as in harness.Workload
	columns  string
}

var (
	registers = table{"register", "key text PRIMARY KEY, value bigint, unused bigint"}
	sets      = table{"set", "key text, value bigint, PRIMARY KEY (key, value)"}
	counters  = table{"counter", "key text PRIMARY KEY, value counter"}
)

// alwaysTrue is a condition that holds for every register, even for one without a row.
const alwaysTrue = "unused = null"

// tableOf returns the only table that a run creates, because each change of the schema is slow.
func tableOf(w harness.Workload) table {
	for _, t := range []table{sets, counters} {
		if t.datatype == w.Datatype {
			return t
		}
	}
	return registers
}

// keyspace is the exact name of a keyspace.
type keyspace string

func (k keyspace) quoted() string { return `"` + strings.ReplaceAll(string(k), `"`, `""`) + `"` }

// qualify returns the full name of a table. Its prefix keeps it apart from an application's tables.
func (k keyspace) qualify(t table) string { return k.quoted() + ".capsize_" + t.datatype + "s" }

const maxReplicas = 3

// create returns the statement that creates the keyspace for a ring with some numbers of nodes in its data centers.
func (k keyspace) create(sizes map[string]int) string {
	replication := []string{"'class': 'NetworkTopologyStrategy'"}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		replication = append(replication, fmt.Sprintf("%s: %d", quote(name), min(sizes[name], maxReplicas)))
	}
	return "CREATE KEYSPACE IF NOT EXISTS " + k.quoted() + " WITH replication = {" + strings.Join(replication, ", ") + "}"
}

// tabletsClause returns the end of the statement that creates a keyspace. From version 6.0, ScyllaDB uses tablets by default, and many of
// its releases have neither lightweight transactions nor counters with those. The versions of its enterprise edition are years.
func tabletsClause(product, version string, needsEither bool) string {
	const firstRelease, firstYear, firstEnterpriseRelease = 6, 2000, "2024.2"
	first, _, _ := strings.Cut(version, ".")
	major, _ := strconv.Atoi(first)
	hasTablets := major >= firstRelease && (major < firstYear || version >= firstEnterpriseRelease)
	if product != scylla || !hasTablets || !needsEither {
		return ""
	}
	return " AND tablets = {'enabled': false}"
}

// createTable returns the statement that creates a table, with the options that begin with tablePrefix as its properties.
func (k keyspace) createTable(t table, options record.Options) string {
	statement := "CREATE TABLE IF NOT EXISTS " + k.qualify(t) + " (" + t.columns + ")"
	if properties := tableProperties(options); len(properties) > 0 {
		statement += " WITH " + strings.Join(properties, " AND ")
	}
	return statement
}

func tableProperties(options record.Options) (properties []string) {
	for _, name := range options.Names() {
		if property, isOfTable := strings.CutPrefix(name, tablePrefix); isOfTable {
			properties = append(properties, property+" = "+literal(options[name]))
		}
	}
	return properties
}

var numberOrBoolean = regexp.MustCompile(`^(-?\d+(\.\d+)?|true|false)$`)

func literal(value string) string {
	if numberOrBoolean.MatchString(value) {
		return value
	}
	return quote(value)
}

func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
