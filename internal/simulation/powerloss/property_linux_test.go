package powerloss

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// history is the oracle's record of a real file or directory: all its states, of which those from index synced on are permitted.
type history struct {
	states []state
	synced int
	isDir  bool
}

type state struct {
	content string
	entries map[string]*history
}

// workload makes random changes, and keeps an oracle that shares no code with the model.
type workload struct {
	*fixture
	rng      *rand.Rand
	ordered  bool
	byInode  map[uint64]*history
	listings [][]string // of the whole tree, after each step
	synced   int        // the first listing that is permitted if the disk is ordered
	syncs    []func()   // finish the syncs in progress
}

// observe adds the current state of a path, and of everything below it, to the histories.
func (w *workload) observe(path string, seen map[uint64]*history) *history {
	s := w.stat(path)
	h := w.byInode[s.inode]
	if h == nil {
		h = &history{isDir: s.mode&typeMask == typeDirectory, states: []state{{}}}
		w.byInode[s.inode] = h
	}
	seen[s.inode] = h

	now := state{entries: map[string]*history{}}
	if h.isDir {
		entries, err := os.ReadDir(w.abs(path))
		w.must(err)
		for _, e := range entries {
			now.entries[e.Name()] = w.observe(filepath.Join(path, e.Name()), seen)
		}
	} else {
		now.content = w.read(path)
	}
	h.states = append(h.states, now)
	return h
}

func (w *workload) observeAll() *history {
	seen := map[uint64]*history{}
	root := w.observe(".", seen)
	w.byInode = seen
	w.listings = append(w.listings, w.list())
	return root
}

// permits reports whether the real path is in a state that the history permits.
func (w *workload) permits(h *history, path string) bool {
	info, err := os.Lstat(w.abs(path))
	if h == nil || err != nil {
		return h == nil && err != nil
	}
	if info.IsDir() != h.isDir {
		return false
	}

	permitted := h.states[h.synced:]
	if !h.isDir {
		return isMixOf(w.read(path), permitted)
	}
	for _, name := range names {
		if !slices.ContainsFunc(permitted, func(s state) bool { return w.permits(s.entries[name], filepath.Join(path, name)) }) {
			return false
		}
	}
	return true
}

// isMixOf reports whether each byte of a file is from one of its states, and whether the size lies between their sizes. A state has zeros
// beyond its end.
func isMixOf(content string, states []state) bool {
	for i := range len(content) {
		hasByte := func(s state) bool {
			return i < len(s.content) && s.content[i] == content[i] || i >= len(s.content) && content[i] == 0
		}
		if !slices.ContainsFunc(states, hasByte) {
			return false
		}
	}
	return slices.ContainsFunc(states, func(s state) bool { return len(s.content) <= len(content) }) &&
		slices.ContainsFunc(states, func(s state) bool { return len(s.content) >= len(content) })
}

var names = []string{"a", "b", "c"}

func (w *workload) step() {
	dirs := []string{"."}
	var files []string
	for _, path := range w.list() {
		if dir, ok := strings.CutSuffix(path, "/"); ok {
			dirs = append(dirs, dir)
		} else {
			files = append(files, path)
		}
	}
	pick := func(from []string) string { return from[w.rng.IntN(len(from))] }
	all := slices.Concat(dirs, files)

	switch choice := w.rng.IntN(10); {
	case choice < 4:
		w.changeEntry(pick(all), filepath.Join(pick(dirs), pick(names)), dirs, files)
	case choice < 7 && len(files) > 0:
		w.changeData(pick(files))
	case choice < 9:
		w.startSync(pick(all))
	}
	if len(w.syncs) > 0 && w.rng.IntN(3) == 0 {
		w.syncs[w.rng.IntN(len(w.syncs))]()
	}
}

func (w *workload) changeEntry(from, to string, dirs, files []string) {
	free := !slices.Contains(dirs, to) && !slices.Contains(files, to)
	switch choice := w.rng.IntN(8); {
	case choice < 2 && free:
		w.create(to, "")
	case choice < 4 && free:
		w.mkdir(to)
	case choice == 4 && free && slices.Contains(files, from):
		w.link(from, to)
	case from == ".":
	case choice == 5:
		if os.Remove(w.abs(from)) == nil {
			w.disk.Remove(w.parent(from), filepath.Base(from))
		}
	default:
		fromDir := w.parent(from)
		toDir := w.parent(to)
		if syscall.Rename(w.abs(from), w.abs(to)) == nil {
			w.disk.Rename(fromDir, filepath.Base(from), toDir, filepath.Base(to))
		}
	}
}

func (w *workload) changeData(path string) {
	offset := w.rng.IntN(3 * pageSize)
	if w.rng.IntN(4) == 0 {
		w.truncate(path, int64(offset))
		return
	}

	data := strings.Repeat(string(rune('a'+w.rng.IntN(26))), 1+w.rng.IntN(pageSize+sectorSize))
	w.write(path, int64(offset), data)
}

func (w *workload) startSync(path string) {
	inode := w.stat(path).inode
	h := w.byInode[inode]
	covered := len(h.states) - 1
	listing := len(w.listings) - 1
	sync := w.disk.BeginSync(inode)
	w.syncs = append(w.syncs, func() {
		sync.Finish()
		h.synced = max(h.synced, covered)
		w.synced = max(w.synced, listing)
	})
}

// round makes changes, causes a power loss and checks the result. Unfinished syncs of earlier rounds may still finish.
func (w *workload) round() Loss {
	w.byInode = map[uint64]*history{}
	root := w.observeAll()
	for _, h := range w.byInode {
		h.synced = len(h.states) - 1
	}
	w.synced = len(w.listings) - 1

	for range 30 {
		w.step()
		w.observeAll()
	}
	loss := w.powerLoss(w.rng.Uint64())

	listing := w.list()
	if !w.permits(root, ".") {
		w.Fatalf("the result is not permitted: %q", listing)
	}
	if w.ordered && !slices.ContainsFunc(w.listings[w.synced:], func(l []string) bool { return slices.Equal(l, listing) }) {
		w.Fatalf("the entries %q never existed since the last sync", listing)
	}
	after := w.describe()
	if w.powerLoss(1) != (Loss{}) || w.describe() != after {
		w.Fatal("a second power loss has changed something")
	}
	if loss.Entries == 0 && !slices.Equal(listing, w.listings[len(w.listings)-1]) {
		w.Fatal("entries have changed, but no loss was reported")
	}
	return loss
}

// runWorkload returns the losses of several rounds on one disk, and the final tree.
func runWorkload(t *testing.T, seed uint64) (losses []Loss, tree string) {
	w := &workload{rng: rand.New(rand.NewPCG(seed, 2)), ordered: seed%2 == 0}
	w.fixture = newFixture(t, w.ordered)
	for range 4 {
		losses = append(losses, w.round())
	}
	return losses, w.describe()
}

func TestRandomWorkloads(t *testing.T) {
	seeds := uint64(24)
	if testing.Short() {
		seeds = 6
	}

	var total Loss
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			losses, _ := runWorkload(t, seed)
			for _, loss := range losses {
				total.Bytes += loss.Bytes
				total.Entries += loss.Entries
				total.TornWrites += loss.TornWrites
			}
		})
	}
	if total.Bytes == 0 || total.Entries == 0 || total.TornWrites == 0 {
		t.Errorf("some kind of loss never occurred: %+v", total)
	}
}

func TestSameSeedSameResult(t *testing.T) {
	losses, tree := runWorkload(t, 1)
	lossesAgain, treeAgain := runWorkload(t, 1)
	if !slices.Equal(losses, lossesAgain) || tree != treeAgain {
		t.Errorf("the runs differ: %+v and %+v", losses, lossesAgain)
	}
}
