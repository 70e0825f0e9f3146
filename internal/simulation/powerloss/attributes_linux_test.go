package powerloss

import (
	"errors"
	"maps"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/simulation/xattr"
)

func (f *fixture) setAttribute(path, name, value string) {
	err := unix.Setxattr(f.abs(path), name, []byte(value), 0)
	if errors.Is(err, unix.EOPNOTSUPP) {
		f.Skip("the temporary directory has no extended attributes")
	}
	f.must(err)
	f.disk.ChangeAttribute(f.stat(path).inode, Attribute{Name: name, Value: value})
}

func (f *fixture) wantAttributes(path string, want xattr.Set) {
	f.Helper()
	if got, err := xattr.Read(f.abs(path)); err != nil || !maps.Equal(got, want) {
		f.Errorf("%s has the attributes %v, %v; want %v", path, got, err, want)
	}
}

func TestAnAttributeIsDurableAfterASyncOfItsFile(t *testing.T) {
	for _, ordered := range []bool{false, true} {
		f := newFixture(t, ordered)
		f.create("a", "")
		f.create("b", "")
		f.syncAll()
		f.setAttribute("a", "user.x", "synced")
		f.setAttribute("a", "user.y", "synced")
		f.setAttribute("b", "user.x", "of another file")
		f.sync("a")

		f.setAttribute("a", "user.x", "unsynced")
		f.must(unix.Removexattr(f.abs("a"), "user.y"))
		f.disk.ChangeAttribute(f.stat("a").inode, Attribute{Name: "user.y", IsRemoved: true})
		f.loseEverything()

		f.wantAttributes("a", xattr.Set{"user.x": "synced", "user.y": "synced"})
		if ordered {
			f.wantAttributes("b", xattr.Set{"user.x": "of another file"})
		} else {
			f.wantAttributes("b", nil)
		}
	}
}

func TestRemovedFilesComeBackWithTheirAttributes(t *testing.T) {
	f := newFixture(t, false)
	f.mkdir("dir")
	f.create("dir/a", "")
	f.setAttribute("dir", "user.x", "directory")
	f.setAttribute("dir/a", "user.x", "file")
	f.must(os.Chmod(f.abs("dir/a"), 0o400))
	f.load(false)

	f.remove("dir/a")
	f.remove("dir")
	f.loseEverything()
	f.wantAttributes("dir", xattr.Set{"user.x": "directory"})
	f.wantAttributes("dir/a", xattr.Set{"user.x": "file"})
}
