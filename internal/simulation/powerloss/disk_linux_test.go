package powerloss

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// examples start with a durable file a=old, and list every possible outcome of a power loss.
var examples = []struct {
	name    string
	ordered bool
	change  func(f *fixture)
	want    []string
}{
	{"replace and sync the directory", false, func(f *fixture) {
		f.create("b", "new")
		f.sync("b")
		f.rename("b", "a")
		f.sync(".")
	}, []string{"a=new"}},
	{"replace without syncing the directory", false, func(f *fixture) {
		f.create("b", "new")
		f.sync("b")
		f.rename("b", "a")
	}, []string{"a=new", "a=old", "a=old b=new"}},
	{"replace without syncing the file", false, func(f *fixture) {
		f.create("b", "new")
		f.rename("b", "a")
		f.sync(".")
	}, []string{"a=", "a=\x00\x00\x00", "a=new"}},
	{"ordered", true, func(f *fixture) {
		f.create("b", "new")
		f.sync("b")
		f.rename("b", "a")
	}, []string{"a=new", "a=old b=new"}},
	{"append", false, func(f *fixture) {
		f.write("a", 3, "1")
		f.sync("a")
		f.write("a", 4, "2")
		f.write("a", 5, "3")
	}, []string{"a=old1", "a=old1\x00", "a=old1\x00\x00", "a=old12", "a=old12\x00", "a=old123"}},
	{"overwrite", false, func(f *fixture) { f.write("a", 0, "new") }, []string{"a=new", "a=old"}},
	{"truncate", false, func(f *fixture) {
		f.truncate("a", 1)
		f.truncate("a", 2)
	}, []string{"a=o", "a=o\x00", "a=o\x00\x00", "a=old"}},
	{"torn write", false, func(f *fixture) { f.write("a", 3, strings.Repeat("x", 600)) }, []string{
		"a=old",
		"a=old" + strings.Repeat("\x00", 600),
		"a=old" + strings.Repeat("\x00", 509) + strings.Repeat("x", 91),
		"a=old" + strings.Repeat("x", 509),
		"a=old" + strings.Repeat("x", 509) + strings.Repeat("\x00", 91),
		"a=old" + strings.Repeat("x", 600),
	}},
	{"a failed sync loses the data, although the next one succeeds", false, func(f *fixture) {
		f.write("a", 1, "lost")
		f.failSync("a", true)
		f.failSync("a", false)
		f.write("a", 5, "kept")
		f.sync("a")
	}, []string{"a=old\x00\x00kept"}},
	{"overlapping syncs", false, func(f *fixture) {
		f.write("a", 0, "1")
		first := f.beginSync("a")
		f.write("a", 0, "2")
		second := f.beginSync("a")
		f.write("a", 0, "3")
		f.beginSync("a")
		second.Finish()
		first.Finish()
	}, []string{"a=2ld", "a=3ld"}},
	{"a direct write needs a sync that begins after it", false, func(f *fixture) {
		f.writeDirect("a", 0, "1")
		other := f.beginSync(".")
		f.writeDirect("a", 0, "2")
		other.Finish()
	}, []string{"a=1ld", "a=2ld"}},
	{"any sync keeps a direct write, but not a later buffered one", false, func(f *fixture) {
		f.writeDirect("a", 0, "1")
		f.write("a", 1, "2")
		f.sync(".")
	}, []string{"a=12d", "a=1ld"}},
	{"a direct append needs a sync of its own file", false, func(f *fixture) {
		f.writeDirect("a", 3, "1")
		f.sync(".")
	}, []string{"a=old", "a=old\x00", "a=old1"}},
	{"hard link", false, func(f *fixture) {
		f.link("a", "b")
		f.write("b", 0, "new")
		f.sync("b")
		f.remove("a")
	}, []string{"a=new", "a=new b=new", "b=new"}},
	{"a sync keeps the creation of the directories above, but not their renaming", false, func(f *fixture) {
		f.mkdir("d")
		f.mkdir("d/e")
		f.create("d/e/f", "")
		f.rename("d", "x")
		f.sync("x/e/f")
	}, []string{"a=old d/ d/e/", "a=old d/ d/e/ d/e/f=", "a=old x/ x/e/ x/e/f="}},
	{"a rename takes its new directory with it", false, func(f *fixture) {
		f.mkdir("d")
		f.syncAll()
		f.rename("a", "d/a")
		f.mkdir("e")
		f.rename("d/a", "e/a")
		f.sync("d")
	}, []string{"d/ e/ e/a=old"}},
	{"a removal takes the emptying of the directory with it", false, func(f *fixture) {
		f.mkdir("d")
		f.mkdir("e")
		f.rename("a", "d/a")
		f.syncAll()
		f.rename("d/a", "e/a")
		f.remove("d")
		f.sync(".")
	}, []string{"e/ e/a=old"}},
	{"directories form no cycle", false, func(f *fixture) {
		for _, path := range []string{"p", "p/x", "p/x/y", "q"} {
			f.mkdir(path)
		}
		f.syncAll()
		f.rename("p/x/y", "q/y")
		f.rename("p/x", "q/y/x")
		f.sync("p")
	}, []string{"a=old p/ q/ q/y/ q/y/x/"}},
	{"symlink", false, func(f *fixture) {
		f.symlink("a", "s")
		f.sync(".")
		f.remove("s")
	}, []string{"a=old", "a=old s->a"}},
}

func TestExamples(t *testing.T) {
	for _, example := range examples {
		t.Run(example.name, func(t *testing.T) {
			outcomes := map[string]bool{}
			for seed := range uint64(128) {
				f := newFixture(t, example.ordered)
				f.create("a", "old")
				f.load(example.ordered)
				example.change(f)
				f.powerLoss(seed)
				outcomes[f.describe()] = true
			}
			if got := slices.Sorted(maps.Keys(outcomes)); !slices.Equal(got, example.want) {
				t.Errorf("got %q, want %q", got, example.want)
			}
		})
	}
}

func TestMappedFile(t *testing.T) {
	f := newFixture(t, false)
	f.create("a", "old")
	f.syncAll()
	file, err := os.OpenFile(f.abs("a"), os.O_RDWR, 0)
	f.must(err)
	memory, err := unix.Mmap(int(file.Fd()), 0, 3, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	f.must(err)
	f.must(file.Close())
	f.disk.Map(f.stat("a").inode)

	copy(memory, "new")
	f.beginSync("a")
	copy(memory, "old") // equals the durable image, but not the first sync
	second := f.beginSync("a")
	copy(memory, "bad")
	second.Finish()
	f.must(unix.Munmap(memory))

	if loss := f.loseEverything(); f.read("a") != "old" || loss != (Loss{Bytes: 3}) {
		t.Errorf("got %q and %+v", f.read("a"), loss)
	}
}

// The first byte of each of three pages changes, and only the second page is synced.
func TestPagesOutsideASyncedRangeSurviveInAnyCombination(t *testing.T) {
	for _, isMapped := range []bool{false, true} {
		outcomes := map[string]bool{}
		for seed := range uint64(128) {
			f := newFixture(t, false)
			f.create("a", strings.Repeat("o", 3*pageSize))
			f.syncAll()
			write := f.write
			if isMapped {
				f.disk.Map(f.stat("a").inode)
				write = f.writeUnreported
			}
			for index := range int64(3) {
				write("a", index*pageSize, "n")
			}

			f.disk.BeginRangeSync(f.stat("a").inode, Range{pageSize, 2 * pageSize}).Finish()
			f.powerLoss(seed)
			content := f.read("a")
			outcomes[string([]byte{content[0], content[pageSize], content[2*pageSize]})] = true
		}
		if got, want := slices.Sorted(maps.Keys(outcomes)), []string{"nnn", "nno", "onn", "ono"}; !slices.Equal(got, want) {
			t.Errorf("with a mapping %t: got %q, want %q", isMapped, got, want)
		}
	}
}

func TestSparseFileComesBackSparse(t *testing.T) {
	const size = 2 << 30
	f := newFixture(t, false)
	f.create("a", "head")
	f.write("a", size/2, "middle")
	f.truncate("a", size)
	f.load(false)
	f.remove("a")
	if loss := f.loseEverything(); loss.Entries != 1 {
		t.Fatalf("got %+v", loss)
	}

	f.load(false)
	content := f.disk.file(f.stat("a").inode).durable
	var s unix.Stat_t
	f.must(unix.Stat(f.abs("a"), &s))
	if s.Size != size || s.Blocks > 1<<14 || len(content.pages) != 2 || string(content.view(size/2, 6)) != "middle" {
		t.Errorf("got %d bytes in %d blocks and %d pages", s.Size, s.Blocks, len(content.pages))
	}
}

func TestRestoreKeepsModesAndStaysInside(t *testing.T) {
	outside := t.TempDir()
	f := newFixture(t, false)
	f.must(os.WriteFile(filepath.Join(outside, "a"), []byte("outside"), 0o644))
	f.mkdir("d")
	f.create("d/a", "old")
	f.create("untouched", "")
	f.must(mknod(f.abs("d/socket"), unix.S_IFSOCK|0o600))
	f.must(chmod(f.abs("d/a"), 0o400))
	f.must(chmod(f.abs("d"), 0o500))
	t.Cleanup(func() { _ = chmod(f.abs("d"), ownerAll) })
	f.load(false)
	untouched := f.stat("untouched")

	f.rename("d", "e")
	f.symlink(outside, "d")
	f.loseEverything()

	if got := f.describe(); got != "d/ d/a=old d/socket untouched=" {
		t.Fatalf("got %q", got)
	}
	for path, want := range map[string]uint32{"d": typeDirectory | 0o500, "d/a": typeRegular | 0o400, "d/socket": unix.S_IFSOCK | 0o600} {
		if got := f.stat(path).mode; got != want {
			t.Errorf("%s has mode %o, want %o", path, got, want)
		}
	}
	if data, err := os.ReadFile(filepath.Join(outside, "a")); string(data) != "outside" || f.stat("untouched") != untouched {
		t.Errorf("unrelated files have changed: %q, %v", data, err)
	}
}

func TestMemoryIsReused(t *testing.T) {
	f := newFixture(t, false)
	data := strings.Repeat("x", 4*pageSize)
	f.create("a", data)
	f.syncAll()

	inode := f.stat("a").inode
	buffer := []byte(data)
	if allocations := testing.AllocsPerRun(1000, func() {
		f.disk.Write(inode, 0, buffer)
		f.disk.BeginSync(inode).Finish()
	}); allocations > 0 {
		t.Errorf("a write and a sync allocate %v times", allocations)
	}

	free := len(f.disk.pool)
	f.remove("a")
	if len(f.disk.pool) != free {
		t.Error("the image was freed before the removal was durable")
	}
	f.sync(".")
	if len(f.disk.pool) != free+4 || len(f.disk.nodes) != 1 {
		t.Errorf("%d pages were freed and %d nodes remain", len(f.disk.pool)-free, len(f.disk.nodes))
	}
}

func TestUnknownInodesAreIgnored(t *testing.T) {
	f := newFixture(t, false)
	unknown := f.stat(".").inode + 1
	f.disk.Create(unknown, unknown+1, "a", typeRegular, "")
	f.disk.Write(unknown, 0, []byte("x"))
	f.disk.Truncate(unknown, 1)
	f.disk.Map(unknown)
	f.disk.Rename(unknown, "a", f.stat(".").inode, "b")
	f.disk.Remove(unknown, "a")
	f.disk.BeginSync(unknown).Finish()
	if loss := f.powerLoss(1); loss != (Loss{}) || f.describe() != "" {
		t.Errorf("got %+v and %q", loss, f.describe())
	}
}

func TestAPowerLossThatMustDiscardShowsAMissingSync(t *testing.T) {
	hasReordered := false
	for seed := range uint64(100) {
		f := newFixture(t, false)
		f.disk.MustDiscard = true
		for _, name := range []string{"journal", "log", "pointer"} {
			f.create(name, "")
		}
		f.syncAll()

		for _, name := range []string{"journal", "log"} {
			f.write(name, 0, "a")
			f.write(name, 1, "b")
		}
		f.write("pointer", 0, "2")
		f.powerLoss(seed)
		if f.read("journal") == "ab" || f.read("log") == "ab" {
			t.Fatalf("seed %d: a file that is never synced has kept all of its writes", seed)
		}
		hasReordered = hasReordered || f.read("pointer") == "2"

		f.write("pointer", 0, "3")
		if loss := f.powerLoss(seed); loss.Bytes == 0 || f.read("pointer") == "3" {
			t.Fatalf("seed %d: the only unsynced write has survived", seed)
		}
	}
	if !hasReordered {
		t.Error("the pointer never survived without its data")
	}
}

func TestAPowerLossThatNeverTearsKeepsNoPartOfAWrite(t *testing.T) {
	for _, neverTears := range []bool{false, true} {
		keptSome := false
		for seed := range uint64(30) {
			f := newFixture(t, false)
			f.disk.NeverTears = neverTears
			f.create("log", "synced")
			f.syncAll()
			f.write("log", 6, strings.Repeat("x", 3*pageSize))
			f.powerLoss(seed)
			keptSome = keptSome || f.read("log") != "synced"
		}
		if keptSome == neverTears {
			t.Errorf("never tears: %t, but unsynced data has survived: %t", neverTears, keptSome)
		}
	}
}
