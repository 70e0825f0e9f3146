package powerloss

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
)

// Loss describes what a power loss has discarded.
type Loss struct {
	Bytes      int64 // written, but not synced
	Entries    int   // creations, removals, renames and changes of extended attributes
	TornWrites int   // writes of which only some sectors survived
	Resized    int   // files with unsynced changes other than writes, such as truncations, which may or may not have survived
}

// PowerLoss discards pending changes and makes the real directory match the result, which includes removing entries that were never
// reported. No process may be using the directory. Afterwards everything is durable, and recreated entries have new inode numbers.
//
// Half of the time all pending directory changes are lost; otherwise a random prefix survives. See [file.loseUnsynced] for the data.
func (d *Disk) PowerLoss(rng *rand.Rand) (Loss, error) {
	d.captureAllMapped()
	r := d.chooseSurvivors(rng)
	d.LastLoss = nil
	r.listChanges(d.root.dir, "")
	r.resetModel()

	err := errors.Join(d.readErr, r.restore())
	d.readErr = nil
	if err != nil {
		return r.loss, fmt.Errorf("simulate a power loss in %s: %w", d.path, err)
	}
	return r.loss, nil
}

// chooseSurvivors decides what is durable after a power loss. It does not touch the real files.
func (d *Disk) chooseSurvivors(rng *rand.Rand) *recovery {
	r := &recovery{disk: d, rng: rng, survivors: map[*node]*survivor{}, changed: map[*file]diskcopy.Change{}}
	r.loseEntries()
	r.findSurvivors(d.root)
	for i, f := range r.unsynced {
		if f.isResized() {
			r.loss.Resized++
		}
		r.loseData(f, r.unsynced[i+1:])
	}
	r.loseAttributes()
	return r
}

// recovery is the state of one power loss.
type recovery struct {
	disk      *Disk
	rng       *rand.Rand
	loss      Loss
	survivors map[*node]*survivor
	unsynced  []*file // the survivors with pending changes
	changed   map[*file]diskcopy.Change
	access    access
}

// survivor is a node that exists after the power loss.
type survivor struct {
	stale bool   // the real file may differ from the image
	path  string // of a real file that is known to match; "" if there is none yet
}

func sortedNames(entries map[string]*node) []string { return slices.Sorted(maps.Keys(entries)) }

func (r *recovery) loseEntries() {
	d := r.disk
	pending := slices.DeleteFunc(d.pending, func(change *entryChange) bool { return change.settled })
	d.pending = nil

	// The numbers are drawn even if nothing is pending, so that a replay with an ordered journal loses the same data of each file.
	keepsSome := r.rng.IntN(2) == 0
	fraction := r.rng.Float64()

	// A prefix includes everything that its changes need.
	kept := 0
	if keepsSome {
		kept = int(fraction * float64(len(pending)+1))
	}
	for _, change := range pending[:kept] {
		d.commit(change)
	}
	for _, change := range pending[kept:] {
		*change = entryChange{settled: true}
	}
	r.loss.Entries = len(pending) - kept
}

// findSurvivors finds the survivors at and below n.
func (r *recovery) findSurvivors(n *node) {
	if r.survivors[n] != nil {
		return // a hard link
	}
	s := &survivor{}
	r.survivors[n] = s

	switch {
	case n.dir != nil:
		for _, name := range sortedNames(n.dir.durable) {
			r.findSurvivors(n.dir.durable[name])
		}
	case n.file != nil:
		s.stale = n.file.mapped || len(n.file.pending) > 0
		if len(n.file.pending) > 0 {
			r.unsynced = append(r.unsynced, n.file)
		}
	}
}

// mustDiscard reports whether a file has to lose its latest write. Another file's loss does not stand in for that, because the other one
// may be a mere log. Only a single write may survive beside such a loss, as when a pointer reaches the disk before its data.
func (r *recovery) mustDiscard(f *file, undecided []*file) bool {
	latest := f.latestWrite()
	if !r.disk.MustDiscard || latest < 0 {
		return false
	}
	hasSeveral := slices.ContainsFunc(f.pending[:latest], dataChange.isWrite)
	isLastChance := r.loss.Bytes == 0 && !slices.ContainsFunc(undecided, func(other *file) bool { return other.latestWrite() >= 0 })
	return hasSeveral || isLastChance
}

// resetModel forgets the nodes that did not survive, and makes the durable entries the current ones.
func (r *recovery) resetModel() {
	d := r.disk
	for n := range d.nodes {
		if r.survivors[n] == nil {
			if n.file != nil && len(n.links) > 0 {
				r.loss.Bytes += n.file.unsyncedBytes()
			}
			d.forget(n)
		}
		n.links = nil
		n.refs = 0
	}
	d.root.resetEntries()
}

func (n *node) resetEntries() {
	clear(n.dir.current)
	clear(n.dir.latest)
	n.dir.pending = nil
	for _, name := range sortedNames(n.dir.durable) {
		child := n.dir.durable[name]
		child.refs++
		entry{n, name}.setCurrent(child)
		if child.dir != nil {
			child.resetEntries()
		}
	}
}
