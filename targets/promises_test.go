package targets_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets"
)

func TestNoTargetPromisesWhatItsVendorDisclaims(t *testing.T) {
	disclaimed := map[string]harness.Guarantee{
		"etcd": harness.Exclusive, "mariadb": harness.ReadAtomic, "zookeeper": harness.Linearizable,
		"nats-kv": harness.ReadYourWrites, "redis": harness.Durable, "valkey": harness.Durable,
	}
	for _, target := range targets.All() {
		system, _, _ := strings.Cut(target.Name(), "/")
		about := harness.AboutOf(target)
		for _, promise := range about.Promises {
			if promise.Includes(disclaimed[system]) {
				t.Errorf("%s promises %s, which includes %s", target.Name(), promise, disclaimed[system])
			}
		}

		syncsLate := strings.HasPrefix(system, "nats") && !strings.HasSuffix(target.Name(), "/sync-always")
		rejoinsWithoutState := system == "raft" && about.Bug == ""
		if excludes := len(about.Exclusions) > 0; excludes != (syncsLate || rejoinsWithoutState) {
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
