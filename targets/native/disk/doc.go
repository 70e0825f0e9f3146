// Package disk is a file system that can lose unsynced writes, as ext4 does on power loss.
//
// It passes every operation on to a directory, and records how to undo it. The model is ext4 with its default options,
// but without the timers that commit the journal and write data back:
//
//   - Syncing a file makes its content durable.
//   - Creating, linking, renaming, removing, truncating and preallocating files are changes of metadata. They become
//     durable together, when the journal is committed.
//   - Syncing a directory commits the journal. Syncing a file commits it only if the file's own metadata has changed.
//     For fdatasync(2), the modification time does not count, so overwriting a file in place commits nothing.
//   - A file that is renamed over another one, or truncated to zero, rewritten and closed, has its content made durable
//     by the next commit. This is ext4's auto_da_alloc, on which real servers rely.
//
// Where the model is simpler than ext4, it keeps more data, so that it does not accuse a correct program. The exception is
// that FUSE does not pass on sync(2), syncfs(2) and sync_file_range(2), so these make nothing durable. Changes of owners,
// modes and times are never undone. Extended attributes are not supported.
//
// A native node mounts the disk for itself. For a node of containers, a container of its own mounts it and shares it.
//
// The package is a part of cmd/capsize-node, so it imports nothing else of capsize.
package disk
