package powerloss

import (
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/ext4test"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// maxTrials is how many simulated power losses may be needed to reproduce one real power loss.
const maxTrials = 200_000

// TestTheModelCanLeaveWhatExt4Leaves runs random file operations on ext4, and cuts its power. The model gets the same operations, and must
// leave the same files for some seed.
func TestTheModelCanLeaveWhatExt4Leaves(t *testing.T) {
	image := ext4test.Mount(t)
	sequences := testtier.Sweep[uint64](60, 2000)
	lossy := 0
	for seed := range sequences {
		steps := ext4test.Sequence(seed, ext4test.Msync, ext4test.WriteBack, ext4test.WriteBack, ext4test.WriteBack)
		var reports reports
		var before ext4test.Tree
		dir := image.AfterPowerLoss(func(dir string) {
			reports = applyAndReport(&fixture{T: t, dir: dir}, steps)
			before = ext4test.ReadTree(t, dir)
		})

		after := ext4test.ReadTree(t, dir)
		if !reports.canLeave(after) {
			t.Errorf("seed %d: after\n%sthe model never leaves%s", seed, ext4test.Describe(steps), after)
		}
		if !maps.Equal(before, after) {
			lossy++
		}
	}

	t.Logf("ext4 lost changes in %d of %d sequences", lossy, sequences)
	if uint64(lossy) < sequences/2 {
		t.Error("the shutdown of ext4 keeps too much to test the model")
	}
}

// reports is what a coordinator would have told the model.
type reports struct {
	root    uint64
	changes []func(*Disk)
}

func applyAndReport(f *fixture, steps []ext4test.Step) reports {
	r := reports{root: f.stat(".").inode}
	for _, s := range steps {
		f.must(s.Apply(f.dir))
		r.changes = append(r.changes, reportOf(f, s))
	}
	return r
}

// reportOf returns the report of a step that has just been applied.
func reportOf(f *fixture, s ext4test.Step) func(*Disk) {
	parent := f.parent(s.Path)
	name := filepath.Base(s.Path)
	newParent := f.parent(s.NewPath)
	newName := filepath.Base(s.NewPath)
	var now status
	if _, err := os.Lstat(f.abs(s.Path)); err == nil {
		now = f.stat(s.Path)
	}

	return func(d *Disk) {
		switch s.Kind {
		case ext4test.Mkdir, ext4test.Create:
			d.Create(parent, now.inode, name, now.mode, "")
		case ext4test.Link:
			d.Create(newParent, now.inode, newName, now.mode, "")
		case ext4test.Rename:
			d.Rename(parent, name, newParent, newName)
			d.Remove(parent, name)
		case ext4test.Remove:
			d.Remove(parent, name)
		case ext4test.Write:
			d.Write(now.inode, s.Offset, s.Data())
		case ext4test.Truncate:
			d.Truncate(now.inode, s.Offset)
		case ext4test.Allocate:
			d.Allocate(now.inode, s.Offset+s.Length)
		case ext4test.Fsync, ext4test.Fdatasync:
			d.BeginSync(now.inode).Finish()
		case ext4test.Msync:
			d.BeginRangeSync(now.inode, Range{s.Offset, s.Offset + s.Length}).Finish()
		case ext4test.WriteBack:
		}
	}
}

// canLeave tries power losses until it has seen each file of a tree. The model decides about each file independently, so they need not
// occur together. They must occur after the same directory changes.
func (r reports) canLeave(want ext4test.Tree) bool {
	paths := slices.Sorted(maps.Keys(want))
	unseen := map[int]ext4test.Tree{} // by the number of lost directory changes
	var pool pagePool
	for seed := range uint64(maxTrials) {
		got, loss := r.simulate(seed, &pool)
		if !slices.Equal(slices.Sorted(maps.Keys(got)), paths) {
			continue
		}

		if unseen[loss.Entries] == nil {
			unseen[loss.Entries] = maps.Clone(want)
		}
		maps.DeleteFunc(unseen[loss.Entries], func(path, content string) bool { return got[path] == content })
		if len(unseen[loss.Entries]) == 0 {
			return true
		}
	}
	return false
}

func (r reports) simulate(seed uint64, pool *pagePool) (ext4test.Tree, Loss) {
	d := &Disk{nodes: map[*node]bool{}, byInode: map[uint64]*node{}, pool: *pool}
	d.root = d.newNode(r.root, typeDirectory, "")
	for _, report := range r.changes {
		report(d)
	}
	loss := d.chooseSurvivors(rand.New(rand.NewPCG(seed, 0))).loss

	tree := ext4test.Tree{}
	addDurable(tree, d.root, "")
	for n := range d.nodes {
		d.forget(n)
	}
	*pool = d.pool
	return tree, loss
}

func addDurable(tree ext4test.Tree, n *node, path string) {
	if n.dir != nil {
		for name, child := range n.dir.durable {
			addDurable(tree, child, filepath.Join(path, name))
		}
		return
	}

	content := make([]byte, 0, n.file.durable.size)
	for offset := int64(0); offset < n.file.durable.size; offset += pageSize {
		content = append(content, n.file.durable.view(offset, n.file.durable.size-offset)...)
	}
	tree[path] = string(content)
}
