package cli

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compare"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
)

// TestTheComparisonIsAlwaysPrinted: its page may no longer be writable after all the runs.
func TestTheComparisonIsAlwaysPrinted(t *testing.T) {
	for _, o := range []output{{}, {json: true}} {
		var out strings.Builder
		a := newApp(Catalogue{}, &out, io.Discard)
		page := filepath.Join(t.TempDir(), "missing", "compare.html")
		all := comparereport.Comparison{Targets: []*comparereport.Compared{{Target: "lww"}}}
		all.Finish()
		err := a.presentComparison(all, compareFlags{page: page}, o)
		if err == nil || !strings.Contains(out.String(), "lww") || strings.Contains(out.String(), page) {
			t.Errorf("%v, and printed:\n%s", err, &out)
		}
	}
}

func TestASimulatedComparisonHasTheVendorsTimeouts(t *testing.T) {
	for arguments, want := range map[string]bool{"": false, "--runtime simulation": true, "--runtime simulation --defaults=false": false} {
		m := usualComparison
		m.Conditions = plans.Plan{Rate: compare.DefaultRate, FaultDuration: compare.DefaultFaultDuration}
		var flags pflag.FlagSet
		m.bind(&flags)
		if err := errors.Join(flags.Parse(strings.Fields(arguments)), m.accept(&flags)); err != nil || m.Defaults != want {
			t.Errorf("with %q, got %t, %v", arguments, m.Defaults, err)
		}
	}
}
