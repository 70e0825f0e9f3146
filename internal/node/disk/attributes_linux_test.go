package disk

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/testing/ext4test"
)

func TestTheDiskKeepsTheAttributesThatExt4Keeps(t *testing.T) {
	image := ext4test.Mount(t)
	d := mountDisk(t)
	change := func(dir string) {
		in := func(name string) string { return filepath.Join(dir, name) }
		set := func(name, attribute, value string) error { return unix.Setxattr(in(name), attribute, []byte(value), 0) }
		ext4test.Must(t, errors.Join(os.WriteFile(in("a"), nil, 0o644), os.Mkdir(in("dir"), 0o755), syncIfPresent(dir)))
		ext4test.Must(t, errors.Join(set("dir", "user.x", "dir"), set("a", "user.x", "old"), set("a", "user.y", "kept"), syncIfPresent(in("a"))))

		ext4test.Must(t, errors.Join(set("a", "user.x", "new"), set("a", "user.z", "added"), unix.Removexattr(in("a"), "user.y")))
		ext4test.Must(t, errors.Join(os.Rename(in("a"), in("b")), set("b", "user.x", "newest"), os.Remove(in("dir"))))
	}
	describe := func(dir string) (text string) {
		for _, name := range []string{"a", "dir"} {
			text += name + ":"
			for _, attribute := range []string{"user.x", "user.y", "user.z"} {
				value := make([]byte, 16)
				size, _ := unix.Getxattr(filepath.Join(dir, name), attribute, value)
				text += string(value[:max(size, 0)]) + ","
			}
		}
		return text
	}

	onExt4 := describe(image.AfterPowerLoss(change))
	change(d.path)
	_, err := d.Forget()
	ext4test.Must(t, err)

	const want = "a:old,kept,,dir:dir,,,"
	if kept := describe(d.path); kept != want || onExt4 != want {
		t.Errorf("the disk has %q, and ext4 has %q; want %q", kept, onExt4, want)
	}
}
