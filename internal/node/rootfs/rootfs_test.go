//go:build unix

package rootfs

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEveryAccountButRootBecomesTheOnlyUser(t *testing.T) {
	root := t.TempDir()
	err := WriteFiles(root, map[string]string{
		"/etc/passwd": "root:x:0:0::/root:/bin/sh\nwww:x:33:33::/var/www:/bin/false\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n",
		"/etc/group":  "root:x:0:\nwww:x:33:\npostgres:x:999:\n",
	}, 0o644)
	if err != nil {
		t.Fatal(err)
	}

	const root0, www = "root:x:0:0::/root:/bin/sh\n", "www:x:1000:1000::/var/www:/bin/false\n"
	const postgres = "postgres:x:1000:1000::/var/lib/postgresql:/bin/sh\n"
	for user, want := range map[string]string{
		"postgres": postgres + root0 + www,
		"999:5":    postgres + root0 + www,
		"0":        "node:x:1000:1000::/root:/bin/sh\n" + root0 + www + postgres,
	} {
		if got := accountFiles(root, user)["/etc/passwd"]; got != want {
			t.Errorf("the user %s: got\n%swant\n%s", user, got, want)
		}
	}
	if got, want := accountFiles(root, "999")["/etc/group"], "postgres:x:1000:\nroot:x:0:\nwww:x:1000:\n"; got != want {
		t.Errorf("got the groups\n%swant\n%s", got, want)
	}
}

func TestLinksOfANodeLeadOnlyToItsOwnFiles(t *testing.T) {
	root, outside := t.TempDir(), t.TempDir()
	for link, target := range map[string]string{"absolute": outside, "up": "../../../../../.." + outside, "loop": "loop"} {
		if err := os.Symlink(target, filepath.Join(root, link)); err != nil {
			t.Fatal(err)
		}
	}

	if err := WriteFiles(root, map[string]string{"/absolute/a": "1", "/up/b": "2"}, 0o755); err != nil {
		t.Fatal(err)
	}
	if entries, _ := os.ReadDir(outside); len(entries) > 0 {
		t.Errorf("the host has got %v", entries)
	}
	if text, err := ReadFile(root, "/up/a"); string(text) != "1" {
		t.Errorf("got %q and %v", text, err)
	}
	if got := LookPath(root, "b", "/loop:/none:/absolute"); got != "/absolute/b" {
		t.Errorf("found the program at %s", got)
	}
	if _, err := Resolve(root, "/loop/a"); err == nil {
		t.Error("a loop of links was resolved")
	}
}
