// Package disk is a file system that can lose unsynced writes, as ext4 does on power loss.
//
// It forwards every operation to an underlying directory, and records how to undo the operation. It models ext4 with the default
// options, but without the timers that commit the journal and write data back:
//
//   - Syncing a file makes its content durable. So does any other sync, if the file was opened with O_DIRECT and written.
//   - Creating, linking, renaming, removing, truncating and preallocating files, and changing their extended attributes, are metadata
//     changes. They become durable together, when the journal is committed.
//   - Syncing a directory commits the journal. Syncing a file commits the journal only if the file's own metadata has changed.
//     For fdatasync(2), only its creation, its size and its blocks count, but not its name, its links or its modification time.
//   - If a file is renamed over another file, or is truncated to zero, rewritten and closed, the next commit makes that content
//     durable. This is ext4's auto_da_alloc behavior, on which real servers rely.
//
// FUSE forwards neither the range of msync(2), which therefore syncs the whole file, nor sync(2) and syncfs(2), which
// [WithSyncOf] and [ExecWithSyncs] intercept. Changes to owners, modes and timestamps are never undone. Only the extended
// attributes in the namespace "user." are supported.
//
// The disk has no torn writes, and sync_file_range(2) makes nothing durable. Without a sync, it commits only to reuse the space of removed
// files, or when its undo data exceeds a quarter of its size or half of the process's limit on open files. It is slower than an ordinary
// directory, so only runs with a fault that needs it use it, and their latencies are not comparable with those of other runs.
//
// The disk can also hang and report errors: see [Mode] and [Failures].
//
// A native node mounts this file system itself. For a container node and in a Compose project, a separate process mounts it and shares
// the mount.
//
// This package is compiled into cmd/capsize-node, so it imports no other capsize package.
package disk
