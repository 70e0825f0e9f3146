package native_test

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/native/nativetest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// TestDisksForgetWhatWasNotSynced does something on a disk that has the synced files a and d/b, and looks at all
// that is there after a power cut.
func TestDisksForgetWhatWasNotSynced(t *testing.T) {
	nativetest.NeedUnplug(t)
	const before = "a=old d d/b=kept"
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, does, left string }{
		{"append", "printf er >>a", before},
		{"append and sync", "printf er >>a; sync a; printf x >>a", "a=older d d/b=kept"},
		{"overwrite twice", "printf 1 1<>a; printf 22 1<>a", before},
		{"truncate and write", "printf n >a", before},
		{"shrink and grow", "truncate -s 1 a; truncate -s 1M a", before},
		{"O_DSYNC", "printf new | dd of=a oflag=dsync status=none", "a=new d d/b=kept"},
		{"sync of another file", "printf new >a; printf c >c; sync d/b", "a=old c= d d/b=kept"},
		{"copy", "cp d/b a", before},
		{"new names", "printf c >c; mkdir e; ln a e/f; ln -s a g; mkfifo h", before},
		{"remove", "printf x >>d/b; rm -r a d; mkdir a", before},
		{"remove and sync the folder", "rm a; sync .", "d d/b=kept"},
		{"rename a folder", "mv d e; mv a e/b", before},
		{"replace without the folder's sync", "printf new >c; sync c; mv c a", "a=old c=new d d/b=kept"},
		{"replace without the file's sync", "printf new >c; mv c a; sync .", "a= d d/b=kept"},
		{"replace safely", "printf new >c; sync c; mv c a; sync .", "a=new d d/b=kept"},
		{"mapped memory", mapVariable + "=a " + self, "a=Sld d d/b=kept"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			cluster := started(t, harness.Env{Nodes: 1, DisksForget: true}, "exec sleep 1000", self)
			n := cluster.Node("n1")
			run := func(script string) error {
				return n.Run(t.Context(), nodes.Process{Command: []string{"sh", "-ec", script}})
			}
			err := errors.Join(run("mkdir d; printf old >a; printf kept >d/b; sync a d/b; "+c.does), n.Kill(t.Context()))
			_, failed := n.Forget(t.Context())
			if err = errors.Join(err, failed, run(`
				left=$(for f in $(find * | sort); do if [ -f $f ]; then echo "$f=$(cat $f)"; else echo $f; fi; done | xargs)
				echo "$left"; [ "$left" = "`+c.left+`" ]`)); err != nil {
				t.Errorf("want %s, got %v", c.left, err)
			}
		})
	}
}

// mapVariable makes this program change two bytes of a file through a mapping, of which it syncs the first.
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
	return err
}
