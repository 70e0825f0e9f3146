// Package nats runs the key-value store of NATS JetStream as a system under test. It has one bucket, with a replica
// on each node (but at most five), in these settings:
//
//   - nats-kv: the leader of the bucket's stream answers reads.
//   - nats-kv/direct-get: the nearest replica answers reads, which is the default for a bucket.
//   - nats-kv/sync-always: like nats-kv, but each write is synced to disk before it is acknowledged, instead of up to
//     two minutes later.
//   - nats-kv/ttl: like nats-kv, but keys expire after ten minutes.
//
// NATS has no linearizable read. The stream orders all writes, but a leader answers reads without checking that it
// still leads, and a replica without checking that it is up to date. So stale reads break no promise. Except in
// nats-kv/sync-always, neither does the loss of the last two minutes of writes in a power failure.
//
// target.go describes how to start a node; monitor.go reads the state of nodes over HTTP. A [Client] (client.go) uses
// nats.go, but not its retries:
//
//   - It talks to one node. It ignores the servers that the node announces, and does not reconnect, so nothing is
//     resent. If the connection breaks, the next call opens a new one.
//   - It publishes each message once. By default nats.go makes three attempts if there are no responders.
//   - It reads with the JetStream API directly. The library's key-value handle would first read the bucket's
//     configuration from the leader on each new connection, which fails on a node that is cut off.
//
// An error wraps harness.ErrNotApplied if nothing was sent, or if the store says that the message did not enter the
// stream. refusals lists these errors with the reasons, and one that is not always true.
//
// A register is a key. The only atomic operation of the store is a put on condition that the key's revision has not
// changed. So compare-and-set, append and adding to a set read the key and write it back with that condition. They do
// so once, and return harness.ErrConditionFailed if the key was changed in between. A compare-and-set reads like any
// read of the setting. The stale value of a deposed leader can therefore cause a mismatch although the current value
// matches; this is checked like a read, which may be stale. A set is stored like a list. One key per
// element would need no condition, but a bucket's keys cannot be listed atomically. A revision is the sequence number
// of a message in the stream.
package nats
