package compose

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// oneKill is the flags of a short simulation in which an application must notice a fault of its database.
const oneKill = " --allow-command --runtime simulation --seed 1 --rate 10 --nemesis kill:redis --time-limit 15s"

func TestClientsEnterWhereTheTeamsBrowserDoes(t *testing.T) {
	for _, c := range []struct {
		arguments string
		patterns  []string
	}{
		{"dashboard.yaml", []string{"http to web on port 8080 .*page=GET /orders entry web passes requests on to redis; to test dashboard"}},
		{"dashboard.yaml --call 'order=POST /orders'", []string{"http to web on port 8080 .* entry web serves the calls"}},
		{"gateway.yaml", []string{`http to nginx on port 80 \(Host: localhost\)`}},
		{"single.yaml --env ROLE=picky", []string{`\(Host: localhost:8000\), with home=GET / `}},
		{"deployed.yaml", []string{
			`\(Host: shop.example\)`, "replaced traefik: left out", "orders and /srv/shop/uploads: empty", "/etc/localtime: not mounted",
		}},
	} {
		t.Run(c.arguments, func(t *testing.T) {
			w := newWorkspace(t, "testdata/entry", "redis")
			t.Parallel()
			w.expect("capsize run "+c.arguments+oneKill, exitcode.Valid, c.patterns...)
		})
	}
}

func TestCommandsInServicesSetUpAProjectBesideItsLogin(t *testing.T) {
	forEachRuntime(t, harness.VirtualRuntime, func(t *testing.T, runtime string) {
		w := newWorkspace(t, "testdata/entry", "redis")
		t.Parallel()
		run := "capsize run setup.yaml" + oneKill + " --runtime " + runtime
		w.expect(run, exitcode.Valid)
		w.expect(run+" --formed 'in wbe: true'", exitcode.Usage, `"wbe", which the project does not start`)
		w.expect(run+" --formed 'in web: migrate'", exitcode.Usage, `cannot run the command "migrate" of "formed" in web: .*not found`)
	})
}

func TestADeadApplicationEndsTheRunWithItsCrash(t *testing.T) {
	w := newWorkspace(t, "testdata/entry", "redis")
	t.Parallel()
	w.write("schedule.yaml", "- {at: 5s, for: 1s, fault: 'kill:redis'}")
	w.expect("capsize run single.yaml --env ROLE=fragile --schedule schedule.yaml --time-limit 5m --allow-command --runtime simulation --seed 1",
		exitcode.Violation, "VIOLATION .* web crashed at 5", "cannot reach the database, so giving up")

	res, err := harness.ReadResults(filepath.Join(w.dir, "results/runs/latest"))
	if length := time.Duration(res.DurationMS) * time.Millisecond; err != nil || length > 10*time.Second {
		t.Errorf("the run took %s, and found %q; error %v", length, capsizetest.Anomalies(res), err)
	}
}

func TestAFailingSetupScriptIsBlamedInsteadOfTheTimeout(t *testing.T) {
	w := newWorkspace(t, "testdata/entry", "redis")
	t.Parallel()
	w.expect("capsize run single.yaml --env ROLE=picky --formed 'exit 3' --start-timeout 30s"+oneKill, exitcode.Environment,
		`do correct the "formed" script`)
}

func TestTheDefaultRateFollowsTheLatencyOfCallsThatNeedALogin(t *testing.T) {
	w := newWorkspace(t, "testdata/entry", "redis")
	t.Parallel()
	w.expect("capsize run setup.yaml --allow-command --env WORK_SECONDS=0.15 --nemesis none --time-limit 12s", exitcode.Valid,
		"so the load is 2 requests/s")
}
