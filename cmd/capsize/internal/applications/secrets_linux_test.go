package applications

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// The service logs all of its settings. Each secret contains MADEUP.
func TestNoSecretOfTheUserIsStoredOrPrinted(t *testing.T) {
	p := newProject(t, "testdata/secrets")
	t.Parallel()
	p.write(".env", "CACHE=MADEUP1cache\n")
	const flags = " --nemesis kill:api --time-limit 6s --env TYPED_TOKEN=MADEUP9flag"
	said := p.run(simulate+" plan.yaml"+flags, exitcode.Valid)
	said += p.run("capsize trust plan.yaml; capsize show latest --full; capsize export latest --to zip -o run.zip", 0)
	said += p.run("python3 -m zipfile -e run.zip unpacked; ! grep -r MADEUP results unpacked", 0)
	if strings.Contains(said, "MADEUP") {
		t.Error("a secret was printed")
	}
	p.run("grep -q '//db/shop?user=app&password={password}' results/runs/latest/nodes/api/server.log", 0)

	// The run's plan takes the header from the user's plan. Without that, it names the variable.
	const replay = "capsize run results/runs/first/repro.yaml --allow-command"
	p.run("cp -rL results/runs/latest results/runs/first", 0)
	const isSame = " && cmp results/runs/first/history.jsonl results/runs/latest/history.jsonl"
	p.run("TYPED_TOKEN=MADEUP9flag "+replay+isSame, 0)
	p.shows("rm plan.yaml; TYPED_TOKEN=MADEUP9flag "+replay, exitcode.Usage, "export AUTHORIZATION=")
	p.run("TYPED_TOKEN=MADEUP9flag AUTHORIZATION=MADEUP8header "+replay+isSame, 0)
}
