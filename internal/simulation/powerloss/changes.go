package powerloss

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

// loseData decides what survives of a file's pending changes, and remembers that for [recovery.listChanges].
func (r *recovery) loseData(f *file, undecided []*file) {
	change := diskcopy.Change{Kind: diskcopy.LostWrites, Unsynced: f.unsyncedBytes(), SizeBefore: f.size()}
	bytesBefore, tornBefore := r.loss.Bytes, r.loss.TornWrites
	if r.disk.NeverTears {
		f.loseAll(&r.loss)
	} else {
		f.loseUnsynced(r.rng, &r.loss, r.mustDiscard(f, undecided))
	}

	change.Discarded = r.loss.Bytes - bytesBefore
	change.IsTorn = r.loss.TornWrites > tornBefore
	change.SizeAfter = f.durable.size
	if change.Discarded > 0 || change.SizeAfter != change.SizeBefore {
		r.changed[f] = change
	}
}

// listChanges compares the current entries below a directory with the durable ones. prefix is "" or ends with a slash.
func (r *recovery) listChanges(dir *directory, prefix string) {
	names := slices.Concat(sortedNames(dir.current), sortedNames(dir.durable))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		before, after := dir.current[name], dir.durable[name]
		var change diskcopy.Change
		isChanged := true
		switch {
		case after == nil:
			change.Kind = diskcopy.LostCreation
		case before == nil:
			change.Kind = diskcopy.LostRemoval
		case before != after:
			change.Kind = diskcopy.LostReplacement
		case after.dir != nil:
			r.listChanges(after.dir, prefix+name+"/")
			continue
		default:
			change, isChanged = r.changed[after.file]
		}
		if isChanged {
			change.Path = prefix + name
			r.disk.LastLoss = append(r.disk.LastLoss, change)
		}
	}
}
