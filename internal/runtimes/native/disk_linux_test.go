package native_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/ext4test"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// The scripts of the power loss tests. "sync FILE" is fsync, and "sync -d FILE" is fdatasync.
const (
	// setUp creates the synced files a and d/b, and three logs that listFiles leaves out.
	setUp = `mkdir d; printf old >a; printf kept >d/b
		head -c 8192 /dev/zero >.zeroed; truncate -s 8K .sparse; : >.preallocated; fallocate -l 8K .preallocated
		sync a d/b .zeroed .sparse .preallocated .
		`
	// replace replaces a with a synced file, and does not sync the directory.
	replace = "printf new >c; sync c; mv c a; "
	// listFiles prints all names and contents in a line, with _ for a zero byte.
	listFiles = `for f in $(find * | sort); do if [ -f $f ]; then echo "$f=$(tr '\0' _ <$f)"; else echo $f; fi; done | xargs`
)

// What listFiles prints in most cases.
const (
	unchanged  = "a=old d d/b=kept"
	replaced   = "a=new d d/b=kept"
	notRenamed = "a=old c=new d d/b=kept"
)

// powerLosses has what a program does after setUp, and what ext4 has after a power loss.
var powerLosses = []struct{ name, does, left string }{
	{"append", "printf er >>a", unchanged},
	{"append and fsync", "printf er >>a; sync a; printf x >>a", "a=older d d/b=kept"},
	{"append and fdatasync", "printf er >>a; sync -d a", "a=older d d/b=kept"},
	{"append and commit", ": >e; sync e; printf x >>e; sync .", unchanged + " e="},
	{"overwrite twice", "printf 1 1<>a; printf 22 1<>a", unchanged},
	{"overwrite and fdatasync", "printf new 1<>a; sync -d a", replaced},
	{"O_DSYNC", "printf new | dd of=a oflag=dsync status=none", replaced},
	{"copy", "cp d/b a", unchanged},

	{"new names", "printf c >c; mkdir e; ln a e/f; ln -s a g; mkfifo h", unchanged},
	{"fsync of a new file in a new directory", "mkdir e; printf f >e/f; sync e/f", unchanged + " e e/f=f"},
	{"fdatasync of a new empty file", ": >e; sync -d e", unchanged + " e="},
	{"fsync of another new file", "printf c >c; printf e >e; sync e", "a=old c= d d/b=kept e=e"},
	{"fsync of a new link", "ln a e; sync e", unchanged + " e=old"},
	{"remove", "printf x >>d/b; rm -r a d; mkdir a", unchanged},
	{"remove and sync the directory", "rm a; sync .", "d d/b=kept"},
	{"rename a directory", "mv d e; mv a e/b", unchanged},

	{"replace without the directory's sync", replace, notRenamed},
	{"replace, then overwrite a log and fdatasync", replace + "printf x 1<>.zeroed; sync -d .zeroed", notRenamed},
	{"replace, then overwrite a log with O_DSYNC", replace + "echo | dd of=.zeroed oflag=dsync conv=notrunc status=none", notRenamed},
	{"replace, then fsync an untouched file", replace + "sync d/b", notRenamed},
	{"replace and sync the directory", replace + "sync .", replaced},
	{"replace and fsync the file again", replace + "sync a", replaced},
	{"replace and fdatasync the file", replace + "sync -d a", notRenamed},
	{"replace and syncfs", "printf x >>d/b; " + replace + "sync -f .", "a=new d d/b=keptx"},
	{"replace and sync", "printf x >>d/b; " + replace + "sync", "a=new d d/b=keptx"},
	{"replace, then overwrite a log and fsync", replace + "sleep 0.02; printf x 1<>.zeroed; sync .zeroed", replaced},
	{"replace, then append to a log", replace + "printf x >>.zeroed; sync -d .zeroed", replaced},
	{"replace, then write to a sparse log", replace + "printf x 1<>.sparse; sync -d .sparse", replaced},
	{"replace, then write to a preallocated log", replace + "printf x 1<>.preallocated; sync -d .preallocated", replaced},
	{"replace, then truncate a log", replace + "truncate -s 1 .zeroed; sync -d .zeroed", replaced},
	{"replace, then chmod and fsync", replace + "chmod 600 d/b; sync d/b", replaced},
	{"replace without any sync", "printf new >c; mv c a", unchanged},
	{"replace without the file's sync", "printf new >c; mv c a; sleep 0.1; sync .", replaced},
	{"rename to a new name without the file's sync", "printf new >c; mv c e; sync .", unchanged + " e="},

	{"O_TRUNC", "printf n >a", unchanged},
	{"O_TRUNC and commit", "exec >a; printf new; sync .", "a= d d/b=kept"},
	{"O_TRUNC and commit, then write and close", "{ sync .; printf new; } >a", "a= d d/b=kept"},
	{"O_TRUNC, close and commit", "printf new >a; sleep 0.1; sync .", replaced},
	{"O_TRUNC and close, then O_TRUNC and commit", "printf 1 >a; exec >a; printf new; sync .", "a= d d/b=kept"},
	{"O_TRUNC and fsync", "exec >a; printf new; sync a", replaced},
	{"shrink and grow", "truncate -s 1 a; truncate -s 1M a", unchanged},
	{"shrink and commit", "truncate -s 2 a; sync .; printf xyz 1<>a", "a=ol d d/b=kept"},
	{"grow and commit", "fallocate -l 5 a; sync .", "a=old__ d d/b=kept"},
	{"shrink, grow and commit", "truncate -s 1 a; truncate -s 4 a; sync .; printf wxyz 1<>a", "a=o___ d d/b=kept"},
}

// shellOn runs a script on a node, and stops at its first error.
func shellOn(t *testing.T, n *nodes.Node, script string) {
	t.Helper()
	if err := n.Run(t.Context(), nodes.Process{Command: []string{"sh", "-ec", script}}); err != nil {
		t.Fatalf("%s\n%v", script, err)
	}
}

// expectOutput runs a script on a node, and checks what it prints.
func expectOutput(t *testing.T, n *nodes.Node, script, want string) {
	t.Helper()
	shellOn(t, n, fmt.Sprintf(`got=$(%s); echo "got $got"; [ "$got" = "%s" ]`, script, want))
}

// unpluggable starts a node whose disk can lose unsynced writes, and whose server does nothing.
func unpluggable(t *testing.T, diskSize int64, shown ...string) *nodes.Node {
	t.Helper()
	nativetest.NeedUnplug(testtier.System(t))
	return started(t, harness.Env{Nodes: 1, DisksForget: true, DiskLimit: diskSize}, "exec sleep 1000", shown...).Node("n1")
}

func unplug(t *testing.T, n *nodes.Node) {
	t.Helper()
	if err := n.Kill(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := n.Forget(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func TestDisksForgetWhatWasNotSynced(t *testing.T) {
	for _, c := range powerLosses {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			n := unpluggable(t, 0)
			shellOn(t, n, setUp+c.does)
			unplug(t, n)
			expectOutput(t, n, listFiles, c.left)
		})
	}
}

func TestExt4LosesTheSame(t *testing.T) {
	image := ext4test.Mount(t)
	shell := func(dir, script string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Dir = dir
		output, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s\n%v: %s", script, err, output)
		}
		return strings.TrimSpace(string(output))
	}

	for _, c := range powerLosses {
		dir := image.AfterPowerLoss(func(dir string) { shell(dir, setUp+c.does) })
		if got := shell(dir, listFiles); got != c.left {
			t.Errorf("%s: got %s, want %s", c.name, got, c.left)
		}
	}
}

func TestARemovedDirectoryComesBackWithItsMode(t *testing.T) {
	t.Parallel()
	n := unpluggable(t, 0)
	shellOn(t, n, "mkdir d; chmod 2750 d; sync .; rmdir d")
	unplug(t, n)
	expectOutput(t, n, "stat -c %a d", "2750")
}

// TestRemovedFilesGiveTheirSpaceBack writes several times the size of the disk without a sync.
func TestRemovedFilesGiveTheirSpaceBack(t *testing.T) {
	t.Parallel()
	n := unpluggable(t, 4<<20)
	shellOn(t, n, `for i in 1 2 3; do head -c 3M /dev/zero >file; rm file; done
		for i in 1 2 3; do { rm file; sync .; head -c 2M /dev/zero; } >file; done`)
}

// TestUndoDataIsLimited overwrites less, and then more, than a quarter of the disk.
func TestUndoDataIsLimited(t *testing.T) {
	t.Parallel()
	n := unpluggable(t, 4<<20)
	shellOn(t, n, "yes old | head -c 2M >file; sync file; yes new | head -c 512K 1<>file")
	unplug(t, n)
	expectOutput(t, n, "head -n 1 file", "old")

	shellOn(t, n, "yes new | head -c 1536K 1<>file")
	unplug(t, n)
	expectOutput(t, n, "head -n 1 file", "new")

	shellOn(t, n, "truncate -s 1T file; sync file; truncate -s 4 file") // holes need no undo data
}

// mapVariable makes this program change two bytes of a file through a mapping, of which it syncs the first. With an
// argument, it then prints "end" and keeps the mapping.
const mapVariable = "CAPSIZE_TEST_MAP"

func writeMapped(path string) error {
	fd, err := unix.Open(path, unix.O_RDWR, 0)
	if err != nil {
		return err
	}
	mapped, err := unix.Mmap(fd, 0, 2, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	if err != nil {
		return err
	}
	mapped[0] = 'S'
	err = unix.Msync(mapped, unix.MS_SYNC)
	mapped[1] = 'U'
	if len(os.Args) > 1 {
		fmt.Println("end")
		time.Sleep(time.Hour)
	}
	return err
}

func executable(t *testing.T) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return self
}

func TestMappedPagesAreLostWithoutMsync(t *testing.T) {
	t.Parallel()
	n := unpluggable(t, 0, executable(t))
	shellOn(t, n, "printf old >a; sync a; "+mapVariable+"=a "+executable(t))
	unplug(t, n)
	expectOutput(t, n, "cat a", "Sld")
}

func TestPagesMappedBeforeTheClusterIsReadyAreDurable(t *testing.T) {
	t.Parallel()
	nativetest.NeedUnplug(testtier.System(t))
	script := "mkdir d; printf old >d/a; " + mapVariable + "=d/a " + executable(t) + " stay"
	cluster, err := nodes.Start(t.Context(), native.New(), harness.Env{Nodes: 1, DisksForget: true}, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process {
			return []nodes.Process{{Name: "server", Command: []string{"sh", "-c", script}}}
		},
		Ready: func(_ context.Context, n *nodes.Node) error {
			if text := said(t, n.Cluster(), "n1"); len(text) > 0 {
				return errors.New(strings.Join(text, " "))
			}
			return nil
		},
		Shown: []string{executable(t)},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cluster.Stop(context.Background()) }()

	n := cluster.(*nodes.Cluster).Node("n1")
	unplug(t, n)
	expectOutput(t, n, "cat d/a", "SUd")
}
