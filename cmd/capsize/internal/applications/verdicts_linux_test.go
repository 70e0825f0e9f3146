package applications

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// verdictCase is a plan in testdata/verdicts, with its right result. The first line of each application says what is wrong or odd.
type verdictCase struct {
	plan, variables string
	exit            int
	says            []string
	hasFix          bool // with FIXED=1, it is valid
}

// The first cases run in every change, and cover the three uses of a control.
var verdictCases = []verdictCase{
	{plan: "bulkhead", exit: exitcode.Violation, says: []string{"after pause:db healed", "429", "without faults had no such effect"}, hasFix: true},
	{plan: "stock", exit: exitcode.Unknown, says: []string{"changes even without faults", "sold out"}},
	{plan: "timer", variables: "TIMER=150", exit: exitcode.Violation, says: []string{"recovered only 2 min", "with and without the load"}},
	{plan: "mails", exit: exitcode.Violation, says: []string{"first failed after", ":worker at"}, hasFix: true},
	{plan: "folded", exit: exitcode.Usage, says: []string{`"order: |"`}},

	{plan: "poisoned", exit: exitcode.Violation, says: []string{"recovered only in part"}, hasFix: true},
	{plan: "replica", exit: exitcode.Violation, says: []string{"recovered only in part"}, hasFix: true},
	{plan: "graphql", exit: exitcode.Violation, says: []string{"responses stayed different", "{data (empty), errors}"}, hasFix: true},
	{plan: "envelope", exit: exitcode.Violation, says: []string{"{data, data.stock (empty)} instead of"}, hasFix: true},
	{plan: "polling", exit: exitcode.Violation, says: []string{"stayed slow"}, hasFix: true},
	{plan: "bypass", exit: exitcode.Violation, says: []string{"the traffic from api to cache had stopped"}, hasFix: true},
	{plan: "wrapped", exit: exitcode.Violation, says: []string{"results was still not ready", "kill:db", "the server has crashed"}, hasFix: true},
	{plan: "timer", exit: exitcode.Violation, says: []string{"recovered only 1 min 4", "failover"}},
	{plan: "poison", exit: exitcode.Violation, says: []string{"ZeroDivisionError", "No fault is the cause"}, hasFix: true},
	{plan: "votes", exit: exitcode.Violation, says: []string{"every accepted vote is counted", "first failed after"}, hasFix: true},
	{plan: "early", exit: exitcode.Violation, says: []string{"the traffic from worker to db had stopped", "until of order never had to wait"}},
	{plan: "early", variables: "FIXED=1", exit: exitcode.Unknown, says: []string{"never had to wait, not even while worker was down"}},
	{plan: "bypass", variables: "COOLDOWN=300", exit: exitcode.Valid, says: []string{"recovery was complete only 4 min", "again after 6 later faults"}},
	{plan: "standby", exit: exitcode.Valid, says: []string{"under 17 faults"}},
	{plan: "breaker", exit: exitcode.Valid, says: []string{"under 10 faults"}},
	{plan: "sweeper", exit: exitcode.Valid, says: []string{"recovered late"}},
	{plan: "bucket", exit: exitcode.Valid, says: []string{"changes even without faults", "under 10 faults"}},
	{plan: "restarts", exit: exitcode.Valid, says: []string{"with code 0", "after pause:db"}},
}

func TestAnApplicationIsComparedWithItselfWithoutTheFault(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, c := range testtier.Sweep(verdictCases[:5], verdictCases) {
		t.Run(strings.TrimSpace(c.plan+" "+c.variables), func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "testdata/verdicts")
			command := simulate + " " + c.plan + ".yaml"
			output := strings.Join(strings.Fields(p.run(c.variables+" "+command, c.exit)), " ")
			for _, text := range c.says {
				if !strings.Contains(output, text) {
					t.Errorf("the output lacks %q", text)
				}
			}
			if c.hasFix && testtier.IsNightly() {
				p.run("FIXED=1 "+command, exitcode.Valid)
			}
		})
	}
}

func TestATokenFromAResponseIsInNoFile(t *testing.T) {
	p := newProject(t, "testdata/verdicts")
	t.Parallel()
	p.run(simulate+" debugpage.yaml --nemesis kill:db --time-limit 15s", exitcode.Valid)

	quotes := 0
	err := filepath.WalkDir(filepath.Join(p.dir, "results"), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if strings.Contains(string(content), "secret-token-") {
			t.Errorf("%s has a token", path)
		}
		quotes += strings.Count(string(content), "Bearer {previous:.token}")
		return err
	})
	if err != nil || quotes == 0 {
		t.Errorf("%d errors quote the header; error %v", quotes, err)
	}
}
