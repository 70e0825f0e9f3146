// Package survey finds out whether a server keeps its state outside its disk, where disk faults do not act.
//
// It uses the timestamps of files, which every runtime can see without tracing the server. A node is surveyed three times: when the
// cluster is ready, before the first fault, and at the end of the run. The server does not start between the first two surveys, so
// the second one sees what it wrote in order to serve requests, but not its pid file or its configuration. If it wrote any such file
// outside its disk, a restart after the run shows whether it needs that file: see [Suspects].
//
// The method has these limits:
//
//   - It cannot tell whether a file was read if the server replaces the file during that restart, or if the file system does not record
//     reads, as with noatime. Such a file counts as state only if the server does not write to its disk.
//   - A log counts as state if another process of the node reads it, such as tail -f.
//
// This package is compiled into cmd/capsize-node, so it imports only small packages of capsize.
package survey

import "slices"

// Request asks what a node has done to its files since the previous survey.
type Request struct {
	Root string `json:"root"` // where the surveyor has the root directory of a native or simulated node that runs an image, or ""
	Disk string `json:"disk"` // the data directory, or "" if there is none
	// Since is the Now of the previous survey. The first survey has none, and lists no files.
	Since Timestamp `json:"since"`
	// Follow has the paths of files that are listed even if they have not been written again.
	Follow []string `json:"follow"`
	// Container is set if the node's root directory comes from an image.
	Container *Container `json:"container"`
	// Shared has the mounts that other nodes can write too. Their files count as outside the disk.
	Shared []SharedMount `json:"shared,omitempty"`
}

// SharedMount is a mount that the surveys of several nodes see.
type SharedMount struct {
	Path   string `json:"path"`
	IsLast bool   `json:"is_last"` // the other nodes have been surveyed, so a simulation may clear the times of its files
}

// Container lets a survey skip the directories that exist only in the image.
type Container struct {
	Created Timestamp `json:"created"`
	// Layer is the directory with the changes to the image, if the surveyor can see it. Created is not needed then.
	Layer  string   `json:"layer"`
	Mounts []string `json:"mounts"` // the paths of its volumes
	// OnDisk has the paths of the mounts that are on the node's disk, if there are others than Request.Disk.
	OnDisk []string `json:"on_disk"`
}

// Timestamp is a time of the clock of the node's file systems, in nanoseconds since 1970.
type Timestamp int64

// Result is the response to a [Request].
type Result struct {
	Now Timestamp `json:"now"`
	// Files has the regular files outside the disk that were written or are followed.
	Files []File `json:"files"`
	// The disk may be large and slow, so it is surveyed only if there are such files.
	DiskWritten bool  `json:"disk_written"`
	DiskBytes   int64 `json:"disk_bytes"` // the size of its files; incomplete if it was written and no file is followed
}

// maxFiles limits how many written files a result lists, so that it fits into a message of the agent. Shared files count separately, so
// that they cannot hide the others.
const maxFiles = 100

// File is a file outside the disk.
type File struct {
	Path     string   `json:"path"`
	Identity Identity `json:"identity"`
	Written  bool     `json:"written"` // since the previous survey
	HasData  bool     `json:"has_data"`
	IsShared bool     `json:"is_shared,omitempty"` // it is in a SharedMount
	Access   Access   `json:"access"`
}

// Identity tells a file from another one that has replaced it. The number alone does not, because it may be reused.
type Identity struct {
	Inode uint64    `json:"inode"`
	Born  Timestamp `json:"born"` // 0 if the file system does not record it
}

// Access says whether a file has been read since the previous survey.
type Access string

// The values of Access.
const (
	Unknown Access = "" // the file system does not show it
	Read    Access = "read"
	Unread  Access = "unread"
)

// file returns the zero value if the result does not list the path.
func (r Result) file(path string) File {
	i := slices.IndexFunc(r.Files, func(f File) bool { return f.Path == path })
	if i < 0 {
		return File{}
	}
	return r.Files[i]
}

// Paths returns the paths of the files.
func (r Result) Paths() []string {
	paths := make([]string, len(r.Files))
	for i, f := range r.Files {
		paths[i] = f.Path
	}
	return paths
}
