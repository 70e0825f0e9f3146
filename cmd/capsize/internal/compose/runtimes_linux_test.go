package compose

import (
	"path/filepath"
	"regexp"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

var withoutEngine = []string{harness.NativeRuntime, harness.VirtualRuntime}

func TestAProjectMeansTheSameWithoutContainers(t *testing.T) {
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/same", "redis")
			t.Parallel()
			w.expect("chmod 755 check.py && chmod 604 conf/settings.conf && chmod 755 conf output && chmod 644 output/note.txt", 0)
			w.expect("HOST_PORT=1 ONE_USER=1 capsize run compose.yaml --connect redis --runtime "+runtime+onePowerLoss, exitcode.Violation,
				"data /var/lib/store ", `left alone check \(a job\)`, "acknowledged writes were lost")
			w.expect("grep -x unchanged output/note.txt", 0)
		})
	}
}

func TestAnEntrypointWorksWithoutContainers(t *testing.T) {
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "testdata/entrypoint", "redis")
			t.Parallel()
			run := "capsize run compose.yaml --runtime " + runtime + onePowerLoss
			w.expect(run, exitcode.Valid)
			w.expect("grep -c 'initialized with' results/runs/latest/nodes/redis/server.log", 0, "^1$")
			w.expect(run+" --env APPENDFSYNC=no", exitcode.Violation, "acknowledged writes were lost")
		})
	}
}

func TestASearchInitializesAnImageOnce(t *testing.T) {
	w := newWorkspace(t, "testdata/entrypoint", "redis")
	t.Parallel()
	// The search repeats its first failure, on the data that it initialized for that run.
	const run = "capsize run compose.yaml --runtime simulation --env APPENDFSYNC=no" + onePowerLoss
	w.expect(run+" --seed 1 --runs 3 --jobs 1 --out search", exitcode.Violation, "repeating its seed gave the same history")
	w.expect(run+" --seed 1 --out alone", exitcode.Violation)
	w.expect("cmp search/latest/history.jsonl alone/latest/history.jsonl", 0)

	// The entrypoint's random number would differ if it ran again for each seed.
	w.expect(run+" --seed 3 --out other", exitcode.Violation)
	w.expect("cat search/latest/nodes/redis/server.log other/latest/nodes/redis/server.log | grep 'initialized with' | uniq -c", 0,
		`^2 initialized with \w+$`)
}

// The entrypoint logs the files that it finds in a mounted directory, and only when it initializes the disk.
func TestTheCacheOfInitializedDisksFollowsTheUsersFiles(t *testing.T) {
	w := newWorkspace(t, "testdata/entrypoint", "redis")
	t.Parallel()
	w.write("compose.yaml", "services:\n  redis: {build: ., tmpfs: [/scratch], volumes: ['./init:/init:ro'], "+
		"environment: [PASSWORD=hunter2x]}")
	const run = "XDG_CACHE_HOME=$PWD/cache capsize run compose.yaml --runtime simulation --workload set " +
		"--allow-command --nemesis none --time-limit 2s --rate 50 --seed 1 --out "
	// runAfter changes the files, and notes the size of the cache after a run that must log a text.
	runAfter := func(change, out, text string) {
		w.expect(change, 0)
		w.expect(run+"results/"+out, exitcode.Valid)
		w.expect("grep -x 'found: "+text+"' results/"+out+"/latest/nodes/redis/server.log", 0)
		w.expect("cat cache/capsize/prepared/* | wc -c >results/"+out+"/size", 0)
	}

	runAfter("mkdir -p init/a && echo one >init/a/first", "cold", "one")
	runAfter("echo other >init/a/unread", "warm", "one")
	w.expect("cat results/cold/size results/warm/size | uniq -c", 0, `^2 [1-9]\d+$`)
	w.expect("cmp results/cold/latest/history.jsonl results/warm/latest/history.jsonl", 0)
	w.expect("grep -l hunter2x cache/capsize/prepared/*", 1)

	runAfter("cp -p init/a/first old && echo two >init/a/first && touch -r old init/a/first", "edited", "two")
	runAfter("echo three >init/a/second", "added", "two three")
	runAfter("rm init/a/first", "removed", "three")
}

func TestStateOutsideTheVolumesIsFoundWithoutContainers(t *testing.T) {
	for _, runtime := range withoutEngine {
		t.Run(runtime, func(t *testing.T) {
			w := newWorkspace(t, "", "redis")
			t.Parallel()
			run := "capsize run --image capsize-standin/redis --speaks redis --workload set --failover 100ms --runtime " + runtime + onePowerLoss
			const server = " -- redis-server --protected-mode no --dir /var/lib --appendonly yes --appendfsync no"
			w.expect(run+server, exitcode.Unknown, "writes /var/lib/appendonlydir/")
			w.expect(run+" --data /var/lib"+server, exitcode.Violation, "acknowledged writes were lost")
		})
	}
}

func TestABuiltInTargetRunsFromItsImage(t *testing.T) {
	w := newWorkspace(t, "", "redis", "valkey", "etcd")
	t.Parallel()
	const briefly = " --workload set --nodes 3 --time-limit 6s --rate 30 --interval 2s --fault-duration 500ms --seed 1"
	for _, runtime := range withoutEngine {
		run := "capsize run etcd --image capsize-standin/etcd --runtime " + runtime + briefly
		w.expect(run+" --nemesis leave", exitcode.Valid)
		w.expect(run+" --nemesis flip", exitcode.Valid)
	}
	w.expect("docker save capsize-standin/etcd -o etcd.tar", 0)
	w.expect("capsize run etcd --image capsize-standin/etcd --upgrade-to ./etcd.tar --runtime simulation --nodes 3 --time-limit 20s --rate 20 --seed 1",
		exitcode.Valid, "; 3 nodes upgraded to ")
	w.write("roles.yaml", "roles:\n  store: {target: etcd, image: capsize-standin/etcd, nodes: 1}\n"+
		"  cache: {image: capsize-standin/redis, run: redis-server --protected-mode no, speaks: redis}")
	w.expect("capsize run roles.yaml --allow-command --runtime simulation --nemesis pause --time-limit 4s --interval 2s --seed 1", exitcode.Valid)
}

func TestWithoutDockerAnImageRunsNatively(t *testing.T) {
	w := newWorkspace(t, "", "redis")
	t.Parallel()
	w.write("compose.yaml", "services:\n  redis: {image: redis.tar, volumes: [/data], "+
		"command: redis-server --protected-mode no --dir /data --appendonly yes}")
	w.expect("docker save capsize-standin/redis -o redis.tar", 0)
	const withoutDocker = `unset DOCKER_HOST DOCKER_CONTEXT; export XDG_CACHE_HOME=$PWD/cache HOME=$PWD; ` +
		`unshare -rm sh -c 'mount -t tmpfs none /var/run && exec "$@"' sh `
	const run = "capsize run compose.yaml --allow-command --nemesis kill --time-limit 3s --interval 2s --fault-duration 200ms --rate 50 --seed 1"

	w.expect(withoutDocker+run, exitcode.Valid, ", native")
	w.expect(withoutDocker+"capsize clean --images", 0, `redis.tar \(.*B\) removed`)
	w.expect(withoutDocker+"capsize clean --images", 0, "no images")
	w.expect(run+"; status=$?; docker rmi $(docker images -q --format '{{.Repository}}:{{.Tag}}' capsize-archive); exit $status", exitcode.Valid,
		"in containers")

	w.write("compose.yaml", "services:\n  redis: {image: redis.tar, mem_limit: 1g, ulimits: {nofile: 100}, "+
		"command: redis-server --protected-mode no --appendonly yes}")
	w.expect(withoutDocker+run, exitcode.Valid, `native runtime ignores .*mem_limit \(redis\), ulimits \(redis\)`)
}

func TestAFailureInContainersLeadsToAnExactReplay(t *testing.T) {
	w := newWorkspace(t, "", "redis", "valkey")
	t.Parallel()
	const tag = "capsize-test-moving:1"
	w.expect("docker tag capsize-standin/redis "+tag, 0)
	defer w.expect("docker rmi "+tag, 0)
	w.write("compose.yaml", "services:\n  redis: {image: '"+tag+"', volumes: [/data], "+
		"command: redis-server --protected-mode no --dir /data --appendonly yes --appendfsync no}")
	w.expect("capsize run compose.yaml"+onePowerLoss, exitcode.Violation, `next find the cause: capsize why \w{4} --allow-command`)

	w.expect("docker tag capsize-standin/valkey "+tag, 0) // which has no redis-server
	w.expect("cp -RL results/runs/latest real", 0)
	w.expect("capsize repro latest --allow-command --runtime simulation", exitcode.Violation,
		tag+" is another image now", `occurred in simulation with seed \d+: lost write`, "capsize why ")
	w.expect("cp -RL results/runs/latest-failed found && capsize repro found --allow-command", exitcode.Violation, "reproduced exactly")
	w.expect("capsize why real --allow-command --budget 1ms --json >json", exitcode.Unknown, "no simulated run ended in time")
	w.expect("test ! -s json", 0)
	w.expect("capsize why real --allow-command", exitcode.Valid, "lost write at .* occurs in simulation .* unplug")
	w.expect("capsize debug found --allow-command -- -batch -ex bt", exitcode.Valid, "epoll_wait|aeMain")

	plan := capsizetest.ReadFile(t, filepath.Join(w.dir, "found", "repro.yaml"))
	w.write("found/repro.yaml", regexp.MustCompile(`program: \S+`).ReplaceAllString(plan, "program: other"))
	w.expect("capsize repro found --allow-command", exitcode.Violation, "reproduced exactly")
}
