package servers

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

// newNotes returns a project with the source of the server in testdata/notes.
func newNotes(t *testing.T) project {
	p := newProject(t)
	p.write("go.mod", "module notes\n\ngo 1.27\n")
	p.write("main.go", capsizetest.ReadFile(t, "testdata/notes/main.go"))
	p.write("settings.json", "{}")
	return p
}

func TestFromInitToTheFirstVerdict(t *testing.T) {
	t.Parallel()
	p := newNotes(t)
	shell := "export XDG_CONFIG_HOME=" + t.TempDir() + "; "
	p.typed(shell+"capsize init", 0, "go run . --listen 0.0.0.0:7400", "needs settings.json", "GET /notes/{key} -> .text", "runs in simulation",
		"compare-and-set is not tested", "the plan has one node")
	p.typed(shell+"capsize run --nemesis pause --time-limit 10s --seed 1", 0, "VALID")
	p.typed(shell+"capsize run --nemesis kill --time-limit 10s --seed 1", 1, "VIOLATION")

	p.typed(shell+"capsize init -- go run . --listen :7400", 0, "updated run in capsize.yaml")
	p.typed(shell+"capsize init; cat capsize.yaml", 0, "init found nothing to add", "--listen :7400")
	p.typed(shell+"sed -i 's/^port.*/port: 81/' capsize.yaml; echo '# mine' >>capsize.yaml; capsize init; cat capsize.yaml", 0,
		"updated port in capsize.yaml", "port: 7400", "# mine")
	p.typed(shell+"sed -i 's/--listen/-listen/' capsize.yaml; capsize run", 2, "capsize trust")
}

// The default start timeout would give the same advice after a minute, but with another error.
func TestAServerThatListensElsewhereIsReportedAtOnce(t *testing.T) {
	t.Parallel()
	p := newNotes(t)
	const run = "capsize run --speaks http --file settings.json={} "
	for _, c := range []struct{ args, says, advice string }{
		{"--port 7400 -- go run .", "127.0.0.1:7400", "listen on 0.0.0.0:7400"},
		{"-- go run . -listen :7400", "7400", "set --port 7400"},
		{"--runtime simulation -- go run . -listen :7400", "7400", "set --port 7400"},
	} {
		if said := p.typed(run+c.args, 4, c.says, c.advice); strings.Contains(said, "ready in time") {
			t.Errorf("%s waited for the timeout:\n%s", c.args, said)
		}
	}
}
