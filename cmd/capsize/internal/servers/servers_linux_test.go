package servers

import (
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// brief makes the runs of a line short and light. The failover time shortens the wait for lost writes.
const brief = "export CAPSIZE_TIME_LIMIT=6s CAPSIZE_FAULT_DURATION=1s CAPSIZE_RATE=400 CAPSIZE_SEED=1 CAPSIZE_OP_TIMEOUT=3s " +
	"CAPSIZE_FAILOVER=10ms; "

func TestExamplesOfServers(t *testing.T) {
	testtier.Manual.Add(t)
	for _, c := range []struct {
		program, page, text string
		exit                int
		says                string
	}{
		{"etcd", "programs.md", "--speaks etcd", 0, "3 nodes, native"},
		{"redis-server", "programs.md", "--speaks redis", 0, "3 nodes, native"},
		{"postgres", "programs.md", "speaks: postgres", 0, "list-append"},
		{"/usr/bin/python3", "clients.md", "run --client", 1, "VIOLATION kv"},
	} {
		t.Run(c.text, func(t *testing.T) {
			t.Parallel()
			p, line := newProject(t, c.program), example(t, c.page, c.text)
			if strings.HasPrefix(line, "run:") {
				p.write("capsize.yaml", line)
				line = "capsize run --allow-command"
			}
			p.typed(brief+line, c.exit, c.says)
		})
	}
}

func TestContract(t *testing.T) {
	t.Parallel()
	p, line := newProject(t, "/usr/bin/python3"), `capsize contract --client '/usr/bin/python3 {here}/client.py' -- ./kv`
	p.typed(line, 0, "✓ A request to a paused server")
	p.typed("capsize contract --speaks http -- ./kv", 0)
	p.typed("capsize contract --speaks http -w set -- ./kv", 1, "✗ An add operation succeeds", "POST /sets/capsize 8")
	p.typed(`sed -i 's/"info"/"fail"/; s/int(text)/text/' client.py; `+line, 1, "✗ A request to a paused server", `response {"value": "7"} outcome invalid response expected 7`)
}

// TestEveryCommandWithAServer goes the way from init to a regression test.
func TestEveryCommandWithAServer(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.typed("capsize init --speaks http -- ./kv {others:{name}:8080}", 0, "wrote capsize.yaml", "workflows/capsize.yml")
	p.typed(`printf 'time_limit: 2s\nrate: 400\nnemesis: kill:all\nfault_duration: 200ms\nworkload: register-once\nfailover: 10ms\n' >>capsize.yaml; capsize init`, 0, "already exists and was not changed")
	p.typed("capsize run --allow-command --formed $'true\\ntest \"it\\'s  so\"'", 1, "from capsize.yaml: run: ./kv")
	_, again, _ := strings.Cut(p.typed("capsize show --full", 1), "  rerun")
	again, _, _ = strings.Cut(again, "\n  explain")
	p.typed("mv capsize.yaml other.yaml; "+again, 1, "writes were lost")
	p.typed("mv other.yaml capsize.yaml; capsize export latest --to zip --file bug.zip", 0)
	const storedPlan = "capsize run results/runs/latest/repro.yaml"
	p.typed(storedPlan, 2, "contains commands that would run on your machine: run: ./kv", "add --allow-command")
	p.typed(storedPlan+" --allow-command", 1, "writes were lost")
	p.typed("capsize show --full", 1, "repro.yaml --allow-command")
	for _, c := range []struct {
		line string
		exit int
		says string
	}{
		{"repro bug.zip --runs 1", 1, "shrink bug.zip --allow-command"},
		{"shrink bug.zip --budget 3s --jobs 2", 0, "the violation recurred"},
		{"export bug.zip --to gotest", 0, "Program: program.Target"},
		{"nightly --runs 1", 1, "kv"},
		{"compare capsize.yaml --runs 1 --fault-duration 1s --require linearizable --full", 1, "✗ linearizable"},
	} {
		p.typed("capsize "+c.line, 2, "contains commands that would run on your machine: run: ./kv", "add --allow-command")
		p.typed("capsize "+c.line+" --allow-command", c.exit, c.says)
	}
}

func TestSecretsReachTheServerAndNoFile(t *testing.T) {
	t.Parallel()
	p := newProject(t, "redis-server")
	p.write("redis.conf", "appendonly yes\n")
	p.typed(`export A=first-secret B=second-secret C=other; capsize run --speaks redis --login :{env:A} --env B --nemesis none --rate 400 \
		--time-limit 3s --port 7000 -- sh -c 'echo got {env:A} $B $C. $(ls -d /tmp/*/*/*); exec redis-server {here}/redis.conf --port 7000 --requirepass {env:A}'`, 0)
	p.typed("grep -r -e -secret results", 1)
	if log := p.typed("grep -rh ^got results/runs/latest/", 0, "got {env:A} {env:B} ."); strings.Contains(log, "client.py") {
		t.Errorf("the node sees a file that nobody named: %s", log)
	}
}

func TestWhatKeepsAServerFromStarting(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	for line, says := range map[string]string{
		"-- ./kv": "set --speaks to redis", "--speaks htp -- ./kv": `mean "http"`, "--speaks http ./kv": "end the command line with -- ./kv",
		"--speaks http -- kv": "do ./kv", "--speaks http -- ./kv {peers}": "unknown placeholder {peers}", "--speaks http": "-- COMMAND",
		"--speaks http --promises all -- ./kv": "list guarantees", "--speaks http -w bank -- ./kv": "does not support the workload bank",
	} {
		p.typed("capsize run "+line, 2, says)
	}
	for line, says := range map[string]string{
		"-- cat client.py": "write {here}/client.py", "-- touch /var/tmp/capsize-test": "store its files in {data}", "-- true": "foreground",
		"--empty 'echo no; exit 3' -- ./kv": "exit code 3",
	} {
		p.typed("capsize run --speaks http "+line, 4, says)
	}
}

// The advice depends on how far a server has got when the timeout expires. On the wall clock, that depends on the host's load.
func TestAdviceAfterTheStartTimeout(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	const (
		run       = "capsize run --runtime simulation --seed 1 --speaks http --start-timeout 1s "
		templates = "--call 'read=GET /registers/{key}' --call 'write=PUT /registers/{key} {value}'"
	)
	for line, says := range map[string][]string{
		"--port 9 -- ./kv": {"set --port 8080"},
		"--formed 'echo connection refused $((6*7)); false' -- ./kv": {"connection refused 42", `correct the "formed" script`},
		"--ready false -- ./kv {joiners:n1:8080}":                    {`correct "ready"`},
		"--ready 'sleep 1000' -- ./kv":                               {`correct "ready"`, "increase --start-timeout"},
		"--leader 'echo true' -- ./kv":                               {`"true", which is not the name`},
		templates + " -- ./kv n2:8080,n3:8080 {joiners:n1:8080}":     {"capsize waits for a write to succeed"},
		"--ready false -- ./kv client.py":                            {"write {here}/client.py instead of client.py"},
	} {
		p.typed(run+line, 4, says...)
	}
}

var seeds = flag.Int("seeds", 1, "number of seeds for each setting in TestUnplug")

// TestUnplug cuts the power of three servers, each in a safe and an unsafe setting, with one seed or -seeds.
func TestUnplug(t *testing.T) {
	testtier.Manual.Add(t)
	const load = "capsize run --workload register-once --rate 800 --time-limit 9s --op-timeout 3s --failover 10ms --schedule cut.yaml "
	etcd := strings.TrimPrefix(example(t, "programs.md", "--speaks etcd"), "capsize run ")
	const redis, postgres = "--speaks redis -- redis-server --protected-mode no --appendonly yes --appendfsync ",
		"capsize.yaml --allow-command --promises linearizable -- postgres -D pg -h 0.0.0.0 -k /tmp -c fsync="
	for _, c := range []struct{ program, safe, unsafe string }{
		{"etcd", etcd, etcd + " --unsafe-no-fsync"}, {"redis-server", redis + "always", redis + "no"}, {"postgres", postgres + "on", postgres + "off"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, c.program)
			nativetest.NeedUnplug(testtier.System(t))
			p.write("capsize.yaml", example(t, "programs.md", "speaks: postgres"))
			p.write("cut.yaml", `[{at: 5s, for: 200ms, fault: "unplug:all"}]`)
			for seed := 1; seed <= *seeds; seed++ {
				for exit, setting := range []string{c.safe, c.unsafe} {
					p.typed(fmt.Sprint(load, "--seed ", seed, " ", setting), exit, []string{"VALID", "writes were lost"}[exit])
					p.logWritesBeforeTheFault()
				}
			}
		})
	}
}

// TestComparisonForAUse: this Redis has no failover, so it loses nothing in a cut of the network. But it never syncs.
func TestComparisonForAUse(t *testing.T) {
	testtier.Manual.Add(t)
	t.Parallel()
	nativetest.NeedUnplug(testtier.System(t))
	line := strings.NewReplacer("capsize run", "capsize compare --for sessions --runs 1 --fault-duration 1s --failover 10ms --full",
		"--appendonly yes", "--appendonly yes --appendfsync no").Replace(example(t, "programs.md", "--speaks redis"))
	newProject(t, "redis-server").typed(line, 1,
		"✗ durable", "With power loss:", "writes were lost", "With maximum load:", "For sessions, no setting met the requirements")
}

func (p project) logWritesBeforeTheFault() {
	folder := store.Folder{Dir: filepath.Join(p.dir, store.DefaultOut, "latest")}
	rec, err := harness.Open(folder.Dir)
	res, failed := harness.ReadResults(folder.Dir)
	if err != nil || failed != nil {
		p.Fatal(err, failed)
	}
	writes := 0
	for _, op := range rec.History.Pairs {
		if op.F != "read" && op.Outcome == history.OK && op.Return < rec.History.Strikes[0].Start {
			writes++
		}
	}
	p.Logf("%s, seed %d: %d writes before the strike; %s", res.Target, res.Seed, writes, runreport.Brief(res))
}

// In real time, a server that misses the deadline may only be slow. Package quirks has the other ways not to recover.
func TestAServerThatNeverListensAgainHasNotRecovered(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.write("server.sh", `test -e started && exec sleep 3600; touch started; exec "$1"`)
	p.typed("capsize run --speaks http --promises nothing --nemesis kill --time-limit 6s --fault-duration 200ms --rate 50 --seed 1"+
		" -- sh {here}/server.sh {here}/kv", 1, "writes still failed", "on n1 failed", "connection refused", "set a longer --failover")
}
