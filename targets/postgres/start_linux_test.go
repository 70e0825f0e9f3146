package postgres

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The script runs as root among fake programs that print how they were called.
func TestStartDropsRootWithWhatTheImageHas(t *testing.T) {
	for name, c := range map[string]struct {
		programs map[string]string
		want     string
	}{
		"Alpine, whose setpriv cannot change the user": {map[string]string{"gosu": `echo gosu "$@"`, "setpriv": "exit 1"}, "gosu postgres postgres -D pg"},
		"an installed server, without gosu":            {map[string]string{"setpriv": `echo setpriv "$@"`}, "--clear-groups postgres -D pg"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.Mkdir(filepath.Join(dir, "pg"), 0o700); err != nil {
				t.Fatal(err)
			}
			c.programs["id"], c.programs["chmod"], c.programs["rm"] = "echo 0", ":", ":"
			for program, body := range c.programs {
				if err := os.WriteFile(filepath.Join(dir, program), []byte("#!/bin/sh\n"+body+"\n"), 0o700); err != nil {
					t.Fatal(err)
				}
			}

			cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", strings.ReplaceAll(start, "/data", `"$PATH"`), "n1", "n1")
			cmd.Env = []string{"PATH=" + dir}
			if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), c.want) {
				t.Errorf("%v: %s", err, out)
			}
		})
	}
}
