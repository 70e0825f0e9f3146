//go:build linux && amd64

package supervisor

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestTheCacheHidesItsValuesAndMissesDamagedOnes(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "cache"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	reopen := func() *cache { return &cache{fd: int(file.Fd())} }
	valueOf := func(name string) (value string) {
		reopen().get(keyOf(name), &value)
		return value
	}

	reopen().put(keyOf("first"), "replaced")
	reopen().put(keyOf("first"), "password")
	reopen().put(keyOf("last"), "intact")
	if first, last := valueOf("first"), valueOf("last"); first != "password" || last != "intact" {
		t.Fatalf("got %q and %q", first, last)
	}
	whole, err := os.ReadFile(file.Name())
	if err != nil || bytes.Contains(whole, []byte("password")) {
		t.Fatalf("the file has the value, or cannot be read (%v)", err)
	}

	for at := range whole {
		flipped := bytes.Clone(whole)
		flipped[at] ^= 0x80
		for _, damaged := range [][]byte{flipped, whole[:at]} {
			if err := os.WriteFile(file.Name(), damaged, 0o600); err != nil {
				t.Fatal(err)
			}
			if got := valueOf("last"); got != "" && got != "intact" {
				t.Fatalf("damage at byte %d gives %q", at, got)
			}
			reopen().put(keyOf("last"), "again")
			if got := valueOf("last"); got != "again" {
				t.Fatalf("after damage at byte %d, a new entry gives %q", at, got)
			}
		}
	}
}

func TestASuspendedCommandDoesNotBlockTheCache(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for several locks")
	}
	t.Parallel()
	file, err := os.Create(filepath.Join(t.TempDir(), "cache"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	// This kind of lock also excludes the process that holds it.
	if err := unix.FcntlFlock(file.Fd(), unix.F_OFD_SETLK, &unix.Flock_t{Type: unix.F_WRLCK}); err != nil {
		t.Fatal(err)
	}

	var value string
	c := &cache{fd: int(file.Fd())}
	c.remember(keyOf("program"), &value, func() { value = "computed" })
	if info, err := file.Stat(); value != "computed" || err != nil || info.Size() != 0 {
		t.Errorf("got %q, or the file was written without its lock (%v)", value, err)
	}
}
