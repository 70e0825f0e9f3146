// Package builtin has the only list of datastores. The built-in targets, the protocols of a plan, the detection of servers, the manual's
// tables and the shared tests all follow from it.
package builtin

import (
	"cmp"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/cassandra"
	"github.com/capsize-dev/capsize/targets/etcd"
	"github.com/capsize-dev/capsize/targets/kafka"
	"github.com/capsize-dev/capsize/targets/mariadb"
	"github.com/capsize-dev/capsize/targets/mongodb"
	"github.com/capsize-dev/capsize/targets/nats"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/postgres"
	"github.com/capsize-dev/capsize/targets/rabbitmq"
	"github.com/capsize-dev/capsize/targets/redis"
	"github.com/capsize-dev/capsize/targets/zookeeper"
)

// Datastore is a package below targets.
type Datastore struct {
	Name     string // of its directory, and of its page in the manual
	Protocol func() nodes.Protocol
	Targets  func() []harness.Target
}

// Datastores returns all datastores, in the order in which their targets are listed.
func Datastores() []Datastore {
	return []Datastore{
		{"etcd", etcd.Protocol, etcd.Targets},
		{"nats", nats.Protocol, nats.Targets},
		{"redis", redis.Protocol, redis.Targets},
		{"zookeeper", zookeeper.Protocol, zookeeper.Targets},
		{"postgres", postgres.Protocol, postgres.Targets},
		{"mariadb", mariadb.Protocol, mariadb.Targets},
		{"rabbitmq", rabbitmq.Protocol, rabbitmq.Targets},
		{"kafka", kafka.Protocol, kafka.Targets},
		{"mongodb", mongodb.Protocol, mongodb.Targets},
		{"cassandra", cassandra.Protocol, cassandra.Targets},
	}
}

// Targets returns the targets of all datastores.
func Targets() []harness.Target {
	var all []harness.Target
	for _, d := range Datastores() {
		all = append(all, d.Targets()...)
	}
	return all
}

// Protocols returns the protocols of all datastores, in the order of the ranks of their probes.
func Protocols() []nodes.Protocol {
	var all []nodes.Protocol
	for _, d := range Datastores() {
		all = append(all, d.Protocol())
	}
	slices.SortStableFunc(all, func(a, b nodes.Protocol) int { return cmp.Compare(a.Family.Probe.Rank, b.Family.Probe.Rank) })
	return all
}
