package applications

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Each plan in testdata/verdicts passes the default faults that precede its own, which its verdict must name.
func TestEachDefaultFaultHasABugThatNeedsIt(t *testing.T) {
	testtier.System(t)
	t.Parallel()
	for _, c := range []struct{ plan, says string }{
		{"deploy", "first failed after stop:worker"},
		{"resent", "first failed after disconnect:db"},
		{"truncated", "first failed after disconnect:db"},
		{"frozen", "after unplug:db:frozen healed"},
		{"impatient", "after kill:db healed"},
		{"address", "after move:db healed"},
	} {
		t.Run(c.plan, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, "testdata/verdicts")
			command := simulate + " --rate 10 " + c.plan + ".yaml"
			p.run(command, exitcode.Violation)
			if reason := p.latestResults().Reason; !strings.Contains(reason, c.says) {
				t.Errorf("the reason is %q, want %q in it", reason, c.says)
			}
			if testtier.IsNightly() {
				p.run("FIXED=1 "+command, exitcode.Valid)
			}
		})
	}
}
