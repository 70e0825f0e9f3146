// Package redis runs Redis with Sentinel or in cluster mode as a system under test. With Sentinel, there is one primary with
// asynchronous replicas. Every node also runs a sentinel, which takes part in electing the next primary.
//
// # Nodes
//
// With Sentinel, each node runs three processes at the same address: the server, a sentinel and a router. Faults kill, pause or
// partition all three together.
//
// The router plays the role of an HAProxy sidecar or a Sentinel-aware client library. It forwards connections to the
// node that the local sentinel considers the primary, and closes them when the primary changes. Each client connects to
// its node's router, so all clients can write while no fault is active. A partition separates routers from the primary,
// so each client sees only its own side of the partition. A router has no primary until its sentinel has responded for
// the first time.
//
// The servers use an append-only file that is fsynced every second. Without persistence, every kill would erase all
// data and hide the losses that failovers cause. As usual in Redis, a restarted node takes the role in its
// configuration file, which may be primary, until a sentinel reconfigures the node. The sentinels start with a list of
// the replicas and the other sentinels, as they would after a restart, which avoids up to ten seconds of discovery.
//
// # Settings
//
//   - redis: the primary acknowledges a write without waiting for replicas. An isolated or paused primary keeps
//     acknowledging writes until it learns of the new primary, and then discards the writes that it had not replicated.
//   - redis/wait: each write is followed by WAIT 1 and succeeds if a replica confirms it. Otherwise the write is
//     indeterminate. The primary keeps an unconfirmed write and returns it to readers, so a failover can roll back
//     values that clients have read. With five nodes, acknowledged writes are also lost if a replica is on the minority
//     side.
//   - redis/min-replicas: the primary rejects writes when it has not heard from any replica for two seconds
//     (min-replicas-to-write 1). Writes acknowledged during those two seconds are still lost.
//   - redis/driver: go-redis queries the sentinels directly, and resends any command that received no response.
//   - valkey: like redis, but with the Valkey server.
//   - redis/cluster, valkey/cluster: see below.
//
// None of these settings promises a guarantee during a failover, because Redis does not promise any.
//
// # Cluster mode
//
// redis/cluster and valkey/cluster have three shards and no sentinels. They need at least six nodes, and further nodes are additional
// replicas. A client sends each command to its own node, and follows redirects through that node's router, so it stays on its node's side
// of a partition. An isolated primary acknowledges writes until cluster-node-timeout expires, and discards them after a failover.
//
// # Options
//
// An option is a directive of redis.conf, as in appendfsync=always. With the prefix "sentinel.", it is a directive of sentinel.conf without
// the name of the primary, as in sentinel.down-after-milliseconds=500, or sentinel.quorum.
//
// # Logs
//
// A log is a Redis stream, whose entry IDs the server chooses. An offset is the ID's time, counted from a fixed point before the run,
// times 100,000, plus its sequence number. A subscription is a cursor for XRANGE. Redis adds no entry for a deletion, so there are no
// watches.
//
// # Other servers
//
// [Protocol] uses the same client for any server that speaks the Redis protocol, including Redis Cluster.
//
// # Reads
//
// Replicas are stale by design. In cluster mode, they redirect reads to their primary.
// With Sentinel, each read is sent in a transaction with the ROLE command and fails if the node is
// not a primary. Stale reads can still come from a deposed node that considers itself the primary.
package redis
