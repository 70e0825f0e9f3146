package program

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/projectdir"
)

// homeFiles has the content of each file of a home directory, or "-> TARGET" for a link. "~" stands for that directory.
var homeFiles = map[string]string{
	".git/HEAD": "", ".ssh/id": "", ".config/token": "", ".local/share/keyring": "", "notes.txt": "", "other/main.py": "",
	"certs/server.pem": "", "certs/ca.key": "", ".config/start.sh": "",

	"kv.py": "", "store.py": "", "libs/shared.py": "",
	"app/.git/HEAD": "", "app/src/kv.py": "", "app/src/kv.js": "", "app/node_modules/a/index.js": "", "app/target/kv.jar": "",
	"app/start": "#!/bin/sh\nexec node src/kv.js", "app/kv": "\x7fELF", "jars/a.jar": "",

	"uv/3.13/bin/python3": "", "uv/3.13/lib/os.py": "", "uv/current": "-> 3.13",
	"envs/kv/pyvenv.cfg": "", "envs/kv/bin/python3": "-> python", "envs/kv/bin/python": "-> ~/uv/current/bin/python3",
	"envs/kv/lib/flask.py": "", "envs/kv/bin/gunicorn": "#!~/envs/kv/bin/python",
	".local/lib/python3.13/site-packages/a.py": "", ".local/bin/tool": "#!/bin/sh", ".local/bin/java": "-> ../../jdk/bin/java",
	"nvm/bin/node": "", "nvm/lib/npm.js": "", "jdk/bin/java": "", "jdk/lib/modules": "", "jdk/conf/security": "",
}

var privateFiles = []string{".git/HEAD", ".ssh/id", ".config/token", ".local/share/keyring", "notes.txt", "other/main.py", "certs/ca.key"}

func newHome(t *testing.T) (expand func(string) string) {
	t.Setenv("TMPDIR", "/tmp") // which nodes cannot see
	home := t.TempDir()
	expand = strings.NewReplacer("~", home).Replace
	for name, content := range homeFiles {
		path := filepath.Join(home, name)
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if target, isLink := strings.CutPrefix(content, "-> "); err == nil && isLink {
			err = os.Symlink(expand(target), path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(expand(content)), 0o755)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	t.Setenv("HOME", home)
	t.Setenv("PATH", expand("~/envs/kv/bin:~/nvm/bin:~/.local/bin"))
	t.Setenv("PYTHONPATH", "libs:.")
	t.Setenv("PYTHONUSERBASE", "")
	t.Chdir(home)
	return expand
}

func TestAProgramSeesWhatItNeedsOfTheHomeDirectory(t *testing.T) {
	expand := newHome(t)
	for command, want := range map[string]struct{ shown, hidden string }{
		"python3 ~/kv.py":                   {"store.py libs/shared.py .local/lib/python3.13/site-packages/a.py", "app/src/kv.py"},
		"python3 ~/app/src/kv.py":           {"app/start envs/kv/lib/flask.py uv/current/lib/os.py", "store.py nvm/bin/node"},
		"gunicorn kv:app":                   {"envs/kv/pyvenv.cfg uv/current/bin/python3", "kv.py"},
		"node ~/app/src/kv.js":              {"app/node_modules/a/index.js nvm/lib/npm.js", "libs/shared.py"},
		"~/app/start":                       {"app/src/kv.js nvm/bin/node", "jdk/bin/java"},
		"java -jar ~/app/target/kv.jar":     {"app/start jdk/lib/modules jdk/conf/security", "jars/a.jar"},
		"java -cp ~/jars/* Main":            {"jars/a.jar", "app/start"},
		"tool ~/.config/start.sh":           {".local/bin/tool .config/start.sh", "kv.py"},
		"~/app/kv --tls=~/certs/server.pem": {"app/kv certs/server.pem", "app/start"},
	} {
		found := namedBy(strings.Fields(expand(command)))
		for _, file := range slices.Concat(strings.Fields(want.shown), strings.Fields(want.hidden), privateFiles) {
			isShown := slices.ContainsFunc(found.files, func(dir string) bool { return projectdir.Contains(dir, expand("~/"+file)) })
			if isShown != slices.Contains(strings.Fields(want.shown), file) {
				t.Errorf("%s: %s is shown: %t; the nodes see %q", command, file, isShown, found.files)
			}
		}
	}
}

func TestAnInterpreterKeepsItsEnvironment(t *testing.T) {
	expand := newHome(t)
	found := namedBy([]string{"python3", "java"})
	if want := expand("~/envs/kv/bin:~/jdk/bin:") + usualPath; found.path != want {
		t.Errorf("PATH is %s, want %s", found.path, want)
	}
	if found.env["PYTHONPATH"] != expand("~/libs:~") || found.env["PYTHONUSERBASE"] != expand("~/.local") {
		t.Errorf("the variables are %v", found.env)
	}
	if other := namedBy([]string{expand("~/app/kv")}); len(other.env) > 0 {
		t.Errorf("a compiled program inherits %v", other.env)
	}
}
