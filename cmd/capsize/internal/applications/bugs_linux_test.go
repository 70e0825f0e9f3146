package applications

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// simulate leaves the load and the faults to the defaults, because a user does not know which of them a bug needs.
const simulate = "capsize run --allow-command --runtime simulation --seed 1"

// expect simulates the project with some environment variables. The run must be a violation with the findings, or valid if none is given.
func (p project) expect(variables string, findings ...string) {
	p.t.Helper()
	if len(findings) == 0 {
		p.run(variables+" "+simulate, exitcode.Valid)
		return
	}

	p.run(variables+" "+simulate, exitcode.Violation)
	found := capsizetest.Anomalies(p.latestResults())
	for _, name := range findings {
		if !slices.Contains(found, name) {
			p.t.Errorf("the findings are %q, want %q among them", found, name)
		}
	}
}

// Each case takes several CPU minutes. In the system tier, the guide's application stands for them.
func TestTheDefaultsFindEachBugAndPassItsFix(t *testing.T) {
	testtier.Nightly(t)
	t.Parallel()
	applications := []struct {
		name     string
		findings []string
	}{
		{"cache", []string{"lost write"}},
		{"cron", []string{invariant.FindingName("no period is billed twice")}},
		{"idempotency", []string{"duplicate", invariant.FindingName("no order is created twice")}},
		{"lock", []string{"lost write"}},
		{"outbox", []string{invariant.FindingName("every order is shipped")}},
		{"payments", []string{invariant.FindingName("no order is charged twice")}},
		{"storm", []string{"no recovery under load"}},
		{"timeout", []string{"read depends on tax"}},
	}
	for _, a := range applications {
		t.Run(a.name, func(t *testing.T) {
			t.Parallel()
			p := newGoProject(t, a.name)
			p.expect("FIXED=0", a.findings...)
			p.expect("FIXED=1")
		})
	}
}

// A former primary accepts writes until Sentinel demotes it. If the next faults did not wait for that, a restart could hide the bug.
func TestAStalePrimaryIsBlamedOnItsFailover(t *testing.T) {
	testtier.Nightly(t)
	t.Parallel()
	p := newGoProject(t, "failover")
	p.expect("FIXED=0", "no recovery")
	if reason := p.latestResults().Reason; !strings.Contains(reason, "after pause:redis") {
		t.Errorf("the reason is %q, want the pause of Redis", reason)
	}
	p.expect("FIXED=1")
}

func newGoProject(t *testing.T, name string) project {
	t.Helper()
	const module = "testdata/go"
	p := newProject(t, module)
	p.run("cp Dockerfile .dockerignore "+name, 0)
	p.dir = filepath.Join(p.dir, name)

	// The build cache knows the original, but not the copy.
	build := exec.CommandContext(t.Context(), "go", "build", "-C", module, "-buildvcs=false", "-o", filepath.Join(p.dir, "app"), "./"+name)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, output)
	}
	return p
}

func TestTheDefaultsFindThePublishedBugsOfJobQueues(t *testing.T) {
	testtier.Nightly(t)
	t.Parallel()
	for _, c := range []struct {
		library, version string
		variables        string
		findings         []string
		note             string
	}{
		// The worker hangs after Redis has restarted.
		{library: "celery", version: "5.3.6", findings: []string{"stalled work"}},
		// All of the API's producers wait on half-open connections after a frozen Redis has lost power.
		{library: "celery", version: "5.5.3", findings: []string{"no recovery"}},
		{library: "celery", version: "5.5.3", variables: "KEEPALIVE=1"},
		{library: "celery", version: "5.7.0", findings: []string{"no recovery"}},
		{library: "celery", version: "5.7.0", variables: "KEEPALIVE=1"},
		// The worker exits while Redis is down.
		{library: "rq", version: "1.7.0", variables: "RESTART=no", findings: []string{"crash"}},
		{library: "rq", version: "1.7.0", variables: "KEEPALIVE=1", note: "restart policy"},
		// The worker reconnects, but it too waits on a half-open connection.
		{library: "rq", version: "1.8.0", findings: []string{"stalled work"}},
		{library: "rq", version: "1.8.0", variables: "KEEPALIVE=1"},
	} {
		t.Run(strings.TrimSpace(c.library+"@"+c.version+" "+c.variables), func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "testdata/queues")
			// The image has another Python than the host, and no pip.
			const install = "python3 -m pip install --quiet --no-deps --no-compile --python-version 3.13 --only-binary :all: --target packages"
			p.run(fmt.Sprintf("%s --requirement %s/%s.txt", install, c.library, c.version), 0)

			if c.findings == nil {
				p.run("cp until.yaml capsize.yaml", 0)
			}
			p.expect("LIBRARY="+c.library+" "+c.variables, c.findings...)
			if notes := p.latestResults().Notes; !strings.Contains(strings.Join(notes, "\n"), c.note) {
				t.Errorf("the notes are %q, want one with %q", notes, c.note)
			}
		})
	}
}
