package servers

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// newJournal returns a project that has the source of the example server with planted bugs.
func newJournal(t *testing.T) project {
	t.Helper()
	nativetest.Need(testtier.System(t), "bash", "go", "git")
	p := project{t, t.TempDir()}
	p.write("main.go", capsizetest.ReadFile(t, root+"/targets/program/examples/journal/main.go"))
	p.write("go.mod", "module journal\n\ngo 1.27\n")
	return p
}

const briefly = "export CAPSIZE_TIME_LIMIT=5s CAPSIZE_INTERVAL=1s CAPSIZE_RATE=100 CAPSIZE_SEED=1 CAPSIZE_FAILOVER=10ms; "

func TestOperationsFindPlantedBugs(t *testing.T) {
	testtier.Manual.Add(t)
	t.Parallel()
	p := newJournal(t)
	interrupt := briefly + example(t, "recipes.md", "-in-place")
	p.typed(interrupt, 1, "acknowledged writes were lost")
	p.typed(strings.Replace(interrupt, "-in-place", "", 1), 0)
	p.typed(strings.Replace(interrupt, "interrupt:n1:compact:50ms", "admin:n1,kill:n1", 1), 0)
	p.typed(strings.Replace(interrupt, "n1:compact", "n1:vacuum", 1), 2, `unknown admin command "vacuum"`, "available commands: compact")

	upgrade := briefly + example(t, "recipes.md", "-format hex")
	p.typed(upgrade, 1, "acknowledged writes were lost", "from the old command to the new command")
	p.typed("capsize show --full", 1, "n1 stopped, then upgraded to the new command")
	p.typed(strings.Replace(upgrade, "hex", "prefixed", 1), 0, "3 nodes upgraded")
	p.typed(strings.Replace(upgrade, "hex", "strict", 1), 1, "after its upgrade to the new command", "unsupported record")
	p.typed(strings.Replace(upgrade, "none", "upgrade:n2", 1), 0, "only 1 of 3 nodes", "n1 and n3 still ran the old version")
}

func TestAnUpgradeBetweenRevisionsIsRepeatedExactly(t *testing.T) {
	t.Parallel()
	p := newJournal(t)
	const commit = "git commit -qam next; "
	p.typed("git init -q; git add .; "+commit+`sed -i 's/= "decimal"/= "hex"/' main.go`, 0)
	p.typed(briefly+"capsize run --speaks http -w set --runtime simulation --nemesis kill --upgrade-from HEAD -- go run . {name}", 1)

	res, err := harness.ReadResults(filepath.Join(p.dir, "results/runs/latest"))
	if err != nil || len(res.Upgrades) != 3 || res.Upgrades[0].AtMS == nil || res.Upgrades[0].To != "the working tree" {
		t.Fatalf("the upgrades are %+v: %v", res.Upgrades, err)
	}

	// The recorded plan must name the commit, and not HEAD.
	p.typed(commit+"capsize repro latest --allow-command", 1, "reproduced exactly")
}
