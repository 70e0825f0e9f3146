// Package redis runs Redis with Sentinel: one primary, asynchronous replicas, and on every node a sentinel that takes
// part in electing the next primary.
//
// # A node
//
// A node has three processes at one address, which are killed, paused and cut off together: the server, a sentinel
// and a router. The router does what an HAProxy beside the application or a sentinel-aware client library
// does in production: it forwards connections to the node that its own sentinel considers the primary, and closes
// them when the primary changes. Clients connect to their node's router. So all clients can write while there is no
// fault, and during a partition each client sees what its side sees, because the cut lies between router and primary.
// If a node's sentinel has never answered, its clients have no primary.
//
// The servers use an append-only file that is synced every second, since the loss of all data at every kill would
// hide other losses. What is lost here is lost in failovers. A restarted node has the role of its configuration,
// perhaps that of a primary, until a sentinel changes it; that is how Redis works. The sentinels know each other and
// the replicas from the start, as after a restart, instead of discovering them within ten seconds.
//
// # Settings
//
//   - redis: the primary alone acknowledges a write. A primary that is cut off or paused goes on acknowledging until
//     it learns of its successor, and then discards the writes that only it has.
//   - redis/wait: each write is followed by WAIT 1, and is ok if a replica has it too. If none has, the outcome is
//     indeterminate: the primary keeps the write and returns it to readers, so a failover can take back values that
//     were read. With five nodes, and a replica on the minority's side, acknowledged writes are lost too.
//   - redis/min-replicas: a primary refuses writes if it has not heard from a replica for two seconds
//     (min-replicas-to-write 1). Writes that it acknowledged before that are still lost.
//   - redis/driver: go-redis asks the sentinels itself, and sends a command again that got no answer.
//   - valkey: as redis, with the server of Valkey.
//
// No setting claims a guarantee during a failover, since Redis promises none.
//
// # Reads
//
// A replica's data is stale by design, so each read sends ROLE in the same transaction and fails if the node is not a
// primary. What remains are stale reads from a node that still considers itself the primary.
package redis
