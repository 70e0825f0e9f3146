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

	before    Result // the survey that precedes the trial
	usedDisks bool   // some node of the role wrote to its disk while it was serving
}

// SuspectsOf returns the suspects of the node with the most. The nodes of a role run the same server, so one stands for all.
func SuspectsOf(role []Node) Suspects {
	most := Suspects{usedDisks: slices.ContainsFunc(role, Node.usedDisk)}
	for i, n := range role {
		if paths := n.writtenWhileServing(most.usedDisks); len(paths) > len(most.Paths) {
			most.Node = i
			most.Paths = paths
			most.before = n.End
		}
	}
	return most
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
func (n Node) writtenWhileServing(usedDisks bool) []string {
	paths := n.Load.Paths()
	switch {
	case usedDisks:
		paths = slices.DeleteFunc(paths, func(path string) bool { return !n.End.file(path).Written })
	case !n.Restarted: // otherwise the second period includes a startup
		paths = append(paths, n.End.Paths()...)
	}

	// A lock file is always empty. A file that is rewritten in place is empty only for a moment.
	paths = slices.DeleteFunc(paths, func(path string) bool { return !n.Load.file(path).HasData && !n.End.file(path).HasData })
	slices.Sort(paths)
	return slices.Compact(paths)
}

// State returns the paths of the suspects that hold state, given the survey after the trial, or the zero value if it failed.
//
// A file that the trial has not decided on counts only if the disks were idle, because the state is then either there or in memory.
func (s Suspects) State(trial Result) []string {
	return slices.DeleteFunc(slices.Clone(s.Paths), func(path string) bool {
		after := trial.file(path)
		if after.Access == Unknown || after.Identity != s.before.file(path).Identity {
			return s.usedDisks
		}
		return after.Access == Unread
	})
}
