// Package disk is a file system that can forget what was not synced, as that of a machine does that loses its power.
//
// It passes every operation on to a folder, and remembers how to undo it. A sync of a file makes the content of that
// file safe, and all changes of names so far, because the journals of ext4 and XFS are committed as a whole. A sync of
// a folder does the latter. FUSE does not tell a file system about sync(2), syncfs(2) and sync_file_range(2), so these
// make nothing safe.
//
// A native node mounts it for itself. For a node of containers, a container of its own mounts it and shares it.
//
// The package is a part of cmd/capsize-node, so it imports nothing else of capsize.
package disk
