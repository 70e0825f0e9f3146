// Package zookeeper runs ZooKeeper as a system under test. Every node answers reads from its own state and forwards
// writes to the leader, which needs the agreement of a majority.
//
// # Settings
//
//   - zookeeper: plain reads, as most programs use it. Writes are linearizable; a read is as stale as the node that
//     answers it. Here a node that is cut off goes on answering for two seconds (syncLimit times tickTime) while the
//     others accept writes. ZooKeeper promises sequential consistency for such reads, so they may be stale.
//   - zookeeper/sync-read: each read follows a sync on the same connection. This is often believed to be
//     linearizable, but it is not, so the promises are the same. After a sync, a follower has everything that the
//     leader had committed, so followers no longer return stale reads. But sync does not involve the quorum
//     (ZOOKEEPER-1675, ZOOKEEPER-3600): the leader answers a sync of its own clients at once, without checking that
//     it still leads. It then reads what it has applied itself, which can be behind what a follower has applied and
//     acknowledged. This was seen without any fault: the read began 0.7 ms after another node had acknowledged the
//     write. And a leader goes on answering for two seconds after it was cut off from all others. ZooKeeper's
//     documentation promises neither case.
//
// # Datatypes
//
//   - A register is a znode, which the first write creates. A compare-and-set reads it, like any read of the setting,
//     and sets it on condition that its version has not changed. So a node that is behind can report a mismatch
//     although the current value matches; this is checked like a read, which may be stale.
//   - A list is a znode with a JSON array. Append reads it and writes it back with the same condition, once. If the
//     list was changed in between, the append fails.
//   - A set is a znode with one child per element. Adding an element is a single create, which is atomic without a
//     condition, so concurrent adds do not conflict. The children are read in one request.
//
// A revision is the zxid of the last change that the call made or read. The driver does not return it for the
// creation of a znode.
//
// # The client
//
// The driver (go-zookeeper/zk) reconnects by itself, queues calls while it is not connected, and does not support
// contexts. So each driver gets only one connection to one node ([session]). When it breaks, the outcome of requests
// in progress is indeterminate, those still in the driver's queue were certainly not sent, and the next call starts a
// new session. When the context of a call ends, the connection is closed, so that nothing is sent later.
package zookeeper
