package powerloss

import (
	"math"
	"math/rand/v2"
	"slices"
)

// sectorSize is the unit that a disk writes atomically.
const sectorSize = 512

// loseUnsynced decides which pending changes of the file survive a power loss, and adds the others to loss. Three outcomes are equally
// likely: no change survives, the changes survive in order up to some sector, or any subset of the sectors survives. The last one includes
// the other two, but would hardly ever choose them.
//
// If losesLatest is set, the latest write does not survive whole.
func (f *file) loseUnsynced(rng *rand.Rand, loss *Loss, losesLatest bool) {
	switch rng.IntN(3) {
	case 0:
		f.keepPrefix(rng, loss, losesLatest)
	case 1:
		f.keepSubset(rng, loss, losesLatest)
	default:
		f.loseAll(loss)
	}
	f.discardPending()
}

// loseAll discards all pending changes of the file, and adds them to loss.
func (f *file) loseAll(loss *Loss) {
	loss.Bytes += f.unsyncedBytes()
	f.discardPending()
}

// latestWrite returns the position of the latest write among the pending changes, or -1.
func (f *file) latestWrite() int {
	for i, change := range slices.Backward(f.pending) {
		if change.isWrite() {
			return i
		}
	}
	return -1
}

// keepPrefix makes a random prefix of the pending changes durable, and the first sectors of the next write.
func (f *file) keepPrefix(rng *rand.Rand, loss *Loss, losesLatest bool) {
	kept := rng.IntN(len(f.pending) + 1)
	if losesLatest {
		kept = min(kept, f.latestWrite())
	}
	if kept > 0 {
		f.commit(f.pending[kept-1].sequence, wholeFile)
	}
	loss.Bytes += f.unsyncedBytes()
	if len(f.pending) == 0 {
		return
	}

	next := f.pending[0]
	firstSector := next.offset / sectorSize
	lastSector := (next.end() - 1) / sectorSize
	if next.isWrite() && lastSector > firstSector {
		tear := (firstSector + 1 + rng.Int64N(lastSector-firstSector)) * sectorSize
		kept, _ := next.within(Range{0, tear})
		f.commitWrite(kept)
		loss.Bytes -= kept.length
		loss.TornWrites++
	}
}

// keepSubset gives each sector a random one of its versions since the last sync. The size is chosen independently, so it may cover data
// that was lost.
//
// Truncations that shrink the file survive in order. If one is lost, the file keeps its old blocks from there on, and later writes to
// that part went to new blocks, which are lost with it.
func (f *file) keepSubset(rng *rand.Rand, loss *Loss, losesLatest bool) {
	versions := chooseVersions(rng, f.pending)
	if losesLatest {
		lastByte := f.pending[f.latestWrite()].end() - 1
		versions.through[lastByte/versions.unit] = 0
	}
	keptShrinks := rng.IntN(f.countShrinks() + 1)

	size := f.durable.size
	sizes := []int64{size} // that the file may have afterwards
	reachable := wholeFile // by writes
	for _, change := range f.pending {
		before := size
		size = change.sizeAfter(size)
		switch {
		case size < before && keptShrinks > 0:
			keptShrinks--
			f.durable.truncate(size)
			sizes = append(sizes[:0], size)
		case size < before:
			lastPageEnd := (size + pageSize - 1) / pageSize * pageSize
			reachable.End = min(reachable.End, lastPageEnd)
			f.keepZeros(Range{size, reachable.End}, change.sequence, versions)
		case change.isWrite():
			kept := f.keepSectors(change, reachable, versions)
			loss.Bytes += change.length - kept
			if 0 < kept && kept < change.length {
				loss.TornWrites++
			}
		}
		if reachable == wholeFile {
			sizes = append(sizes, size, max(sizes[0], change.end()))
		}
	}
	f.durable.truncate(chooseSize(rng, sizes))
}

func (f *file) countShrinks() (count int) {
	size := f.durable.size
	for _, change := range f.pending {
		before := size
		size = change.sizeAfter(size)
		if size < before {
			count++
		}
	}
	return count
}

// keepSectors makes the surviving sectors of a write durable, and returns their size in bytes.
func (f *file) keepSectors(write dataChange, reachable Range, v *versions) (kept int64) {
	v.eachSurvivor(Range{write.offset, min(write.end(), reachable.End)}, write.sequence, func(r Range) {
		part, _ := write.within(r)
		f.commitWrite(part)
		kept += part.length
	})
	return kept
}

// keepZeros is keepSectors for the zeros with which a truncation fills the rest of its last page.
func (f *file) keepZeros(tail Range, sequence uint64, v *versions) {
	v.eachSurvivor(tail, sequence, func(r Range) { f.durable.write(r.Start, zeroPage[:r.End-r.Start]) })
}

// chooseSize returns the largest of the sizes, any of them, or a page boundary between them: write-back extends a file page by page.
func chooseSize(rng *rand.Rand, sizes []int64) int64 {
	smallest := slices.Min(sizes)
	largest := slices.Max(sizes)
	switch rng.IntN(4) {
	case 0:
		return sizes[rng.IntN(len(sizes))]
	case 1:
		between := smallest + rng.Int64N(largest-smallest+1)
		return max(smallest, between/pageSize*pageSize)
	}
	return largest
}

// versions decides for each unit of a file when it was last written to the disk.
type versions struct {
	rng      *rand.Rand
	changes  []dataChange
	unit     int64            // a sector, or a page if the disk wrote whole pages
	survival float64          // the probability that a unit was written at all
	through  map[int64]uint64 // by offset / unit: the sequence number of the last change that it has
}

// A few lost sectors in a long log expose other bugs than a few surviving ones.
var survivalRates = []float64{0.1, 0.5, 0.5, 0.9}

func chooseVersions(rng *rand.Rand, changes []dataChange) *versions {
	v := &versions{rng: rng, changes: changes, unit: sectorSize, through: map[int64]uint64{}}
	if rng.IntN(2) == 0 {
		v.unit = pageSize
	}
	v.survival = survivalRates[rng.IntN(len(survivalRates))]
	return v
}

// eachSurvivor calls keep for the parts of a range in which the change with this sequence number survives.
func (v *versions) eachSurvivor(r Range, sequence uint64, keep func(Range)) {
	for start := r.Start; start < r.End; {
		index := start / v.unit
		end := min((index+1)*v.unit, r.End)
		if sequence <= v.lastChangeOf(index) {
			keep(Range{start, end})
		}
		start = end
	}
}

func (v *versions) lastChangeOf(index int64) uint64 {
	if sequence, isChosen := v.through[index]; isChosen {
		return sequence
	}

	switch {
	case v.rng.Float64() >= v.survival:
		v.through[index] = 0
	case v.rng.IntN(3) == 0:
		v.through[index] = v.changes[v.rng.IntN(len(v.changes))].sequence
	default:
		v.through[index] = math.MaxUint64
	}
	return v.through[index]
}

// isResized reports whether a pending change of the file is not a write.
func (f *file) isResized() bool {
	return slices.ContainsFunc(f.pending, func(c dataChange) bool { return !c.isWrite() })
}
