package survey

import "slices"

// Node holds what the surveys of one node have found.
type Node struct {
	Load Result // from the time when the cluster was ready until the first fault
	End  Result // from then until the end of the run; the zero value if the server was not running then
	// Restarted means that the server started again between the two.
	Restarted bool
}

// StateOutside returns, for each of the nodes of one role, the sorted paths of the files outside its disk that hold its state.
//
// If the nodes used their disks, a file elsewhere counts only if it behaves like a journal. If they did not, every file that they
// wrote while serving counts, unless a restart has shown that the server does not need it.
func StateOutside(role []Node) [][]string {
	usedDisks := slices.ContainsFunc(role, Node.usedDisk)
	anyRestarted := slices.ContainsFunc(role, func(n Node) bool { return n.Restarted })

	all := make([][]string, len(role))
	for i, n := range role {
		switch {
		case n.Restarted && usedDisks:
			all[i] = n.filter(isJournal)
		case n.Restarted:
			all[i] = n.filter(mayBeNeeded)
		case !usedDisks && !anyRestarted: // otherwise the nodes that restarted have the better evidence
			all[i] = append(n.Load.Paths(), n.End.Paths()...)
		}
		slices.Sort(all[i])
		all[i] = slices.Compact(all[i])
	}
	return all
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

// filter returns the paths of the files that were written before the first fault and satisfy a predicate. Its second argument is the
// same file at the end of the run, or the zero value if it is gone or was replaced.
func (n Node) filter(isState func(before, after File) bool) []string {
	var paths []string
	for _, before := range n.Load.Files {
		var after File
		isSame := func(f File) bool { return f.Path == before.Path && f.Identity == before.Identity }
		if i := slices.IndexFunc(n.End.Files, isSame); i >= 0 {
			after = n.End.Files[i]
		}
		if isState(before, after) {
			paths = append(paths, before.Path)
		}
	}
	return paths
}

// isJournal reports whether a file kept growing, and was read only because of a restart. A log is never read, a scratch file is also
// read without a restart, and a cache of code does not grow.
func isJournal(before, after File) bool {
	return before.Access == Unread && after.Access == Read && after.Size > before.Size
}

func mayBeNeeded(_, after File) bool { return after.Access != Unread }
