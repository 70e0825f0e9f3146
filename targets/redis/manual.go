package redis

import known "github.com/capsize-dev/capsize/internal/datastore/product"

var notesForUsers = known.Manual{
	Name: "Redis and Valkey",
	About: "Redis and Valkey replicate asynchronously, so with Sentinel or as a Cluster they promise no consistency. The " +
		"`/cluster` targets have three shards on six nodes. A log is a stream. A lock is `SET NX PX` on one instance, not Redlock.",
	OwnCluster: "A server needs only the commands of your workload: `GET`, `SET` and `EVAL` for registers and leases; `RPUSH`, " +
		"`LRANGE` and `LPOP`; `SADD` and `SMEMBERS`; `INCRBY`; or `XADD` and `XRANGE`. The fault `clock` needs `TIME`. With " +
		"Sentinel or a Cluster, lost writes cause exit code 6 unless you require `durable`. The failover time follows from " +
		"`down-after-milliseconds` or `cluster-node-timeout`.",
	Login: "The form is `:PASSWORD` or `USER:PASSWORD`. capsize looks for `requirepass`, `REDIS_PASSWORD` and " +
		"`VALKEY_PASSWORD`.",
	AsRole: "Ask Sentinel on port 26379 for the primary `capsize`, unless `nodes` is 1. A `/cluster` target needs a " +
		"cluster client.",
	Options: "An option is a directive, or `sentinel.` followed by one of Sentinel's directives without the primary's " +
		"name.",
	Faults: "A Cluster refuses `wipe` and `move`. `redis/driver` cannot be simulated.",
}
