// Package etcd runs etcd as a system under test. It supports linearizable reads (the default) and serializable reads,
// which a node serves from its local state.
//
// target.go defines how to check a node's readiness and find the leader, and config.go its flags, options and tuning
// parameters. membership.go removes members and adds them again, admin.go has the operator's commands, and
// churn.go imitates the cluster's other applications.
//
// # Client
//
// [Client] wraps etcd's official Go client. Except in the etcd/driver setting, which keeps the library's defaults, it
// behaves as follows:
//
//   - It connects to a single node.
//   - It sends each request once. It replaces the library's interceptor, which would retry reads and unsent writes, and
//     it disables gRPC retries. A request does not wait for a broken connection to be restored. Only gRPC's transparent
//     retries remain, because they cannot be disabled. They resend a request that the server definitely did not
//     process, for example after a refused stream or a GOAWAY.
//   - It does not use WithRequireLeader, which matches the library's default. A node without a leader therefore blocks
//     a write until the client times out.
//   - It watches on a plain gRPC stream, and does not resume a watch that breaks.
//
// An error wraps harness.ErrNotApplied if no part of the request was sent, or if the server rejected the request before
// executing it. outcome.go lists these rejections. After any other error, the operation is indeterminate.
//
// # Datatypes
//
//   - A register is one key, and a compare-and-set is one transaction.
//   - A set is a key prefix with one key per element, so concurrent additions do not conflict. A single range request
//     reads the whole set.
//   - A list is one key. etcd has no append operation, so Append reads the list and writes it back in a transaction
//     that requires the key's revision to be unchanged. If another client changed the list in between, Append returns
//     harness.ErrConditionFailed without retrying.
//   - A log is a key prefix with one key per record, an offset is a revision, and a subscription is a watch.
//   - A transaction is one Txn request. If it appends to lists, it reads them first, and the Txn requires their
//     revisions to be unchanged. A conflict returns harness.ErrAborted.
//   - A bank has one key per account. Its balances are read in pages, all at the revision of the first.
//
// Each operation on a register, a set or a list reports the store revision at which it was served.
package etcd
