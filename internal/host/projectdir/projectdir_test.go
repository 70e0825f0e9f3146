package projectdir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheProjectOfADirectory(t *testing.T) {
	for _, c := range []struct {
		name                string
		files               []string
		home, dir           string
		repository, project string // repository is "" if there is none
	}{
		{"repository", []string{"home/app/.git", "home/app/kv/go.mod"}, "home", "home/app/kv", "home/app", "home/app"},
		{"manifest", []string{"home/app/pom.xml"}, "home", "home/app/src", "", "home/app"},
		{"repository of dotfiles", []string{"home/.git", ".git"}, "home", "home/app", "", "home/app"},
		{"home inside the repository", []string{"app/.git", "app/go.mod"}, "app/.home", "app/deploy", "app", "app/deploy"},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			in := func(path string) string { return filepath.Join(root, path) }
			for _, path := range append(c.files, c.home, c.dir) {
				if err := os.MkdirAll(in(path), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv("HOME", in(c.home))
			t.Setenv("USERPROFILE", in(c.home))

			if got, found := Repository(in(c.dir)); found != (c.repository != "") || found && got != in(c.repository) {
				t.Errorf("the repository is %q, want %q", got, c.repository)
			}
			if got := Of(in(c.dir)); got != in(c.project) {
				t.Errorf("the project is %s, want %s", got, c.project)
			}
		})
	}
}
