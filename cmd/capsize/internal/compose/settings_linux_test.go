package compose

import (
	"os/exec"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// Cassandra 4.1.0 does not load the data files of a keyspace named "snapshots" (CASSANDRA-14013). It then loses their data, or
// fails an assertion when it is about to overwrite one.
func TestAPowerLossExcusesNothingOnARingThatSyncs(t *testing.T) {
	testtier.Nightly(t)
	const run = "capsize run cassandra-synced.yaml --allow-command --login cassandra:cassandra/snapshots"
	t.Run("fixed", func(t *testing.T) {
		newWorkspace(t, "testdata/settings", "cassandra").expect(run, exitcode.Valid, "the promises also cover a power loss")
	})
	t.Run("affected", func(t *testing.T) {
		w := newWorkspace(t, "testdata/settings", "cassandra")
		// Without an image of that version, the current one would stand in for it.
		if output, err := exec.CommandContext(t.Context(), "../../../../.ci/images", "cassandra@4.1.0").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, output)
		}
		w.expect(run+" --env VERSION=4.1.0", exitcode.Violation, "lost|AssertionError.*newSSTableDescriptor")
	})
}

func TestAConsumerGroupThatStopsIsALongOutage(t *testing.T) {
	testtier.Nightly(t)
	const run = "capsize run kafka-offsets.yaml --allow-command --workload consumer-group --schedule pause-each.yaml --time-limit 104s --rate 20"
	w := newWorkspace(t, "testdata/settings", "kafka")
	w.expect(run, exitcode.Valid, "Long outage: .* no poll operations")
	w.expect(run+" --env OFFSET_REPLICAS=3", exitcode.Valid)
	w.expect("grep -c long_outage results/runs/latest/results.json", 1, "^0$")
}

func TestAVolumeThatDoesNotHoldTheDataIsNamed(t *testing.T) {
	testtier.Nightly(t)
	const run = "capsize run kafka-volume.yaml --allow-command --nemesis none --time-limit 3s"
	const rightMount = " --env MOUNT=/var/lib/kafka/data"
	w := newWorkspace(t, "testdata/settings", "kafka")

	w.expect(run, exitcode.Valid, "VALID .* volume at /var/lib/kafka does not hold the data")
	w.expect("capsize check results/runs/latest", exitcode.Valid, "volume at /var/lib/kafka does not hold the data")

	w.expect(run+rightMount, exitcode.Valid)
	w.expect("grep -c 'does not hold' results/runs/latest/results.json", 1, "^0$")

	w.expect(run+rightMount+" --env LOG_DIRS=/tmp/records", exitcode.Valid, "VALID .* /tmp/records is in no volume")
}
