package applications

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// faultCase is a plan in testdata/verdicts that passes the default faults before its own, and the words with which its verdict names that.
type faultCase struct{ plan, says string }

// The first cases run in every change, and the others in the nightly tier.
var faultCases = []faultCase{
	{"truncated", "first failed after disconnect:db"},
	{"deploy", "first failed after stop:worker"},
	{"impatient", "after kill:db healed"},

	{"resent", "first failed after disconnect:db"},
	{"frozen", "after unplug:db:frozen healed"},
	{"address", "after move:db healed"},
}

func TestEachDefaultFaultHasABugThatNeedsIt(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, c := range testtier.Sweep(faultCases[:3], faultCases) {
		t.Run(c.plan, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "testdata/verdicts")
			command := simulate + " --rate 10 " + c.plan + ".yaml"
			if output := flatten(p.run(command, exitcode.Violation)); !strings.Contains(output, c.says) {
				t.Errorf("the output lacks %q", c.says)
			}
			if testtier.IsNightly() {
				p.run("FIXED=1 "+command, exitcode.Valid)
			}
		})
	}
}
