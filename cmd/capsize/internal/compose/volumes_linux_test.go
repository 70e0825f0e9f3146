package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// inEachRuntime calls test with a copy of a project and the command that runs it.
func inEachRuntime(t *testing.T, dir, systemRuntime string, test func(w workspace, run string)) {
	forEachRuntime(t, systemRuntime, func(t *testing.T, runtime string) {
		w := newWorkspace(t, dir, "redis", "postgres")
		t.Parallel()
		test(w, "capsize run compose.yaml --allow-command --rate 30 --seed 1 --runtime "+runtime)
	})
}

// oneFault is followed by the name of a fault.
const oneFault = " --time-limit 6s --interval 4s --fault-duration 500ms --nemesis "

func TestASharedVolumeLosesPowerWithAllItsMembers(t *testing.T) {
	inEachRuntime(t, "testdata/shared-volume", harness.ContainerRuntime, func(w workspace, run string) {
		w.expect(run+oneFault+"unplug:all", exitcode.Violation, "acknowledged writes were lost")
	})
}

func TestASharedVolumeKeepsWhatWasSynced(t *testing.T) {
	inEachRuntime(t, "testdata/shared-volume", harness.VirtualRuntime, func(w workspace, run string) {
		w.write("schedule.yaml", "[{at: 1s, for: 500ms, fault: 'unplug:store-primary'}, {at: 6s, for: 500ms, fault: 'unplug:all'}]")
		w.expect(run+" --schedule schedule.yaml --time-limit 10s --env FSYNC=always", exitcode.Valid)
	})
}

func TestASharedVolumeHasPowerWhileAnyOfItsMembersRuns(t *testing.T) {
	inEachRuntime(t, "testdata/shared-volume", harness.VirtualRuntime, func(w workspace, run string) {
		w.write("schedule.yaml", "[{at: 1s, for: 500ms, fault: 'unplug:store-primary'}, {at: 6s, for: 500ms, fault: 'unplug:store-replica'}]")
		w.expect(run+" --schedule schedule.yaml --time-limit 10s", exitcode.Unknown, "only unplug:all reaches it", `name /data in "data"`)
	})
}

func TestOtherDiskFaultsNeedAVolumeOfTheMembersOwn(t *testing.T) {
	testtier.Nightly(t)
	w := newWorkspace(t, "testdata/shared-volume", "redis")
	t.Parallel()
	const run = "capsize run compose.yaml --allow-command --rate 30 --seed 1 --runtime simulation" + oneFault
	w.expect(run+"wipe:store-primary", exitcode.Unknown, "only unplug:all reaches it")
	w.expect(run+"fill:store-primary", exitcode.Unknown, "only unplug:all reaches it")
	w.expect(run+"flip:store-primary", exitcode.Usage, "only unplug:all reaches it")
	w.expect(run+"unplug:store-primary --data /data", exitcode.Violation, "acknowledged writes were lost")
}

func TestADataDirectoryInASharedVolumeHasTheFilesOfAJob(t *testing.T) {
	inEachRuntime(t, "testdata/seeded-subdirs", harness.VirtualRuntime, func(w workspace, run string) {
		w.expect(run+oneFault+"unplug:all", exitcode.Violation, "acknowledged writes were lost")
		w.expect(run+oneFault+"unplug:all --env FSYNC=always", exitcode.Valid)
	})
}

func TestAMembersVolumeHasTheFilesOfOtherServices(t *testing.T) {
	inEachRuntime(t, "testdata/supplied", harness.NativeRuntime, func(w workspace, run string) {
		w.expect(run+" --connect redis --data /data/store"+oneFault+"unplug:all", exitcode.Valid)
		w.expect("tail -n 1 results/runs/latest/nodes/sidecar/server.log", 0, `kept \d\d`)
	})
}

func TestAContainerKeepsWhatItSyncedAsAWhole(t *testing.T) {
	w := newWorkspace(t, "testdata/syncs", "redis")
	t.Parallel()
	const run = "capsize run compose.yaml --runtime containers" + onePowerLoss
	const countLosses = "; echo losses: $(grep -c 'lines are missing' results/runs/latest/nodes/store/server.log)"
	w.expect(run+countLosses, exitcode.Valid, "losses: 0")
	w.expect(run+" --env SYNC=true"+countLosses, exitcode.Valid, "losses: [12]")

	w.expect(`printf 'COPY Dockerfile /usr/bin/sudo\nUSER 1000\n' >>Dockerfile`, 0)
	w.write("compose.yaml", "services: {store: {build: ., command: redis-server --protected-mode no, volumes: [/data]}}")
	w.expect(run, exitcode.Usage, "store, which may need sudo")
}
