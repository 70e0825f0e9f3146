package survey

import "slices"

// Node holds what the surveys of one node have found.
type Node struct {
	Load Result // from the time when the cluster was ready until the first fault
	End  Result // from then until the end of the run; the zero value if the server was not running then
	// Restarted means that the server started again between the two.
	Restarted bool
}

// Suspects are the files outside the disk of one node that may hold its state. A trial decides: the server is restarted, the data is
// read again, and another survey shows which of the files the server has read.
type Suspects struct {
	Node  int      // the index of the node in its role
	Paths []string // sorted

	found Node // whose End precedes the trial
	used  usage
}

// usage says where some node of a role wrote while it was serving.
type usage struct{ ownDisk, sharedMount bool }

// hasBetterPlace reports whether the role uses a place that is more likely to hold its state than a shared or an unshared file.
func (u usage) hasBetterPlace(isShared bool) bool { return u.ownDisk || u.sharedMount && !isShared }

// SuspectsOf returns the suspects of the node with the most. The nodes of a role run the same server, so one stands for all.
func SuspectsOf(role []Node) Suspects {
	var most Suspects
	most.used.ownDisk = slices.ContainsFunc(role, Node.usedDisk)
	most.used.sharedMount = slices.ContainsFunc(role, Node.usedSharedMount)
	for i, n := range role {
		if paths := n.writtenWhileServing(most.used); len(paths) > len(most.Paths) {
			most.Node = i
			most.Paths = paths
			most.found = n
		}
	}
	return most
}

// IsShared reports whether a listed file is in a [SharedMount].
func (n Node) IsShared(path string) bool {
	return n.Load.file(path).IsShared || n.End.file(path).IsShared
}

// IsShared reports whether a suspect is in a [SharedMount].
func (s Suspects) IsShared(path string) bool { return s.found.IsShared(path) }

func (n Node) usedSharedMount() bool {
	return slices.ContainsFunc(n.Load.Files, func(f File) bool { return f.IsShared && f.HasData })
}

// usedDisk reports whether the server wrote to its disk while it was serving. After a restart, a write may be that of the startup,
// so only additional data counts.
func (n Node) usedDisk() bool {
	if n.Load.DiskWritten {
		return true
	}
	if n.Restarted {
		return len(n.Load.Files) > 0 && n.End.DiskBytes > n.Load.DiskBytes
	}
	return n.End.DiskWritten
}

// writtenWhileServing returns the sorted paths of the files that the server wrote in order to serve requests. Beside a disk that is in
// use, a file must have been written in both periods, unlike a cache of code.
func (n Node) writtenWhileServing(used usage) []string {
	paths := n.Load.Paths()
	if !n.Restarted { // otherwise the second period includes a startup
		paths = append(paths, n.End.Paths()...)
	}
	paths = slices.DeleteFunc(paths, func(path string) bool {
		isWrittenTwice := n.Load.file(path).Written && n.End.file(path).Written
		return used.hasBetterPlace(n.IsShared(path)) && !isWrittenTwice
	})

	// A lock file is always empty. A file that is rewritten in place is empty only for a moment.
	paths = slices.DeleteFunc(paths, func(path string) bool { return !n.Load.file(path).HasData && !n.End.file(path).HasData })
	slices.Sort(paths)
	return slices.Compact(paths)
}

// NeedTrial reports whether [Suspects.State] depends on a trial.
func (s Suspects) NeedTrial() bool {
	return s.used.ownDisk || slices.ContainsFunc(s.Paths, func(path string) bool { return !s.IsShared(path) })
}

// State returns the paths of the suspects that hold state, given the survey after the trial, or the zero value if it failed.
//
// A file that the trial has not decided on counts only if the disks were idle, because the state is then either there or in memory.
// The trial cannot clear a shared file, which may be the state of another node.
func (s Suspects) State(trial Result) []string {
	return slices.DeleteFunc(slices.Clone(s.Paths), func(path string) bool {
		after := trial.file(path)
		isShared := s.IsShared(path)
		if after.Access == Unknown || after.Identity != s.found.End.file(path).Identity || isShared && after.Access == Unread {
			return s.used.hasBetterPlace(isShared)
		}
		return after.Access == Unread
	})
}
