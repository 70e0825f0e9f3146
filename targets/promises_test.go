package targets_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/datastoretest"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
)

func TestNoTargetPromisesWhatItsVendorDisclaims(t *testing.T) {
	disclaimed := map[string]string{}
	var excluding []string
	for _, suite := range datastoretest.All(t) {
		maps.Copy(disclaimed, suite.Disclaimed)
		excluding = append(excluding, suite.Excluding...)
	}

	for _, target := range targets.All() {
		system, _, _ := strings.Cut(target.Name(), "/")
		about := harness.AboutOf(target)
		for _, promise := range about.Promises {
			if promise.Includes(harness.Guarantee(disclaimed[system])) {
				t.Errorf("%s promises %s, which includes %s", target.Name(), promise, disclaimed[system])
			}
		}

		rejoinsWithoutState := system == "raft" && about.Bug == ""
		if excludes := len(about.Exclusions) > 0; excludes != (slices.Contains(excluding, target.Name()) || rejoinsWithoutState) {
			t.Errorf("%s excludes %v", target.Name(), about.Exclusions)
		}
	}
}

// A misspelled anomaly or fault would silently never match.
func TestWhatIsDocumentedOrExcludedExists(t *testing.T) {
	anomalies := slices.Concat(linearizable.Vocabulary(), isolation.Vocabulary())
	for _, target := range targets.All() {
		about := harness.AboutOf(target)
		for name, page := range about.Documented {
			if !slices.ContainsFunc(anomalies, func(a checkers.Term) bool { return a.Name == name }) || !strings.HasPrefix(page, "https://") {
				t.Errorf("%s documents %q at %q", target.Name(), name, page)
			}
		}
		for _, e := range about.Exclusions {
			if !slices.ContainsFunc(nemesis.All(), func(k nemesis.Kind) bool { return k.Name == e.Fault }) || !strings.HasPrefix(e.Source, "https://") {
				t.Errorf("%s excludes %q at %q", target.Name(), e.Fault, e.Source)
			}
		}
	}
}
