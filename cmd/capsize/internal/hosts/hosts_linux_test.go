package hosts

import (
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

func TestAPythonProjectRunsFromAHomeDirectory(t *testing.T) {
	u := newUser(t, 61001)
	u.expect(`python3 -m venv --without-pip ~/venv; cd ~/venv/lib/python*/site-packages; echo 'PORT = 8080' >installed.py`, 0)

	const run = `capsize run --nodes 1 --nemesis none --time-limit 5s --seed 1 --op-timeout 10s --start-timeout 1m --empty-if 404 ` +
		`--call 'read=GET /{key}' --call 'write=PUT /{key} {value}' --speaks http `
	const server = ` -- python3 {here}/kv.py`
	u.expect(run+server, exitcode.Environment, "No module named 'installed'", "--show")
	u.expect(". ~/venv/bin/activate; "+run+"--runtime simulation"+server, exitcode.Valid)
	u.expect(". ~/venv/bin/activate; capsize init"+server, exitcode.Valid, "port 8080", "no public repository")
	u.expect(". ~/venv/bin/activate; "+run+"--show ~/private"+server, exitcode.Environment, "AssertionError")
}

func TestAConfinedContainerIsToldItsOptions(t *testing.T) {
	u := newUser(t, 61002)
	in := func(options, arguments string) string {
		return `docker run --rm --network none -u "$(id -u)" -v "$HOME:$HOME" -w "$PWD" -e HOME -e CAPSIZE_TEST_BE_MAIN ` + options +
			" capsize-standin/golang ~/bin/capsize " + arguments
	}

	u.expect(in("", "init -- sleep 60"), exitcode.Environment, "seccomp=unconfined")
	u.expect(in("--security-opt seccomp=unconfined", "doctor"), 0, "✓ go servers", "! reproduce a bug exact replay only of Go servers")

	printed := u.expect(in("", "doctor"), 0, "✗ test your system only the built-in", "✗ reproduce a bug", "✗ choose a datastore")
	_, options, _ := strings.Cut(printed, " do docker run ")
	options, _, _ = strings.Cut(strings.ReplaceAll(options, `\`, ""), "...")
	u.expect(in(options, "doctor"), 0, "✓ test your system", "✓ reproduce a bug", "✓ choose a datastore")
}

func TestACommandBehavesAsUsualInDocker(t *testing.T) {
	u := newUser(t, 61003)
	u.expect("capsize --in-docker doctor", 0, "without seccomp", "✓ test your system", "✓ reproduce a bug", "✓ choose a datastore", "✓ sandbox")

	u.expect("mkdir ~/out; capsize run raft/local-reads --runtime simulation --time-limit 3s --seed 1 --out ~/out/runs --in-docker",
		exitcode.Violation, u.home+"/out/runs/", "capsize --in-docker why ")
	u.expect(`find ~ ! -user "$(id -u)"`, 0, "^$")
	u.expect("capsize check ~/out/runs/latest", exitcode.Violation)

	u.expect(`echo input | CAPSIZE_IN_DOCKER=1 A=variable capsize -- sh -c 'cat; echo $A >&2; test ! -e ../private && exit 7' >out 2>err`, 7)
	u.expect("cat out; tail -n 1 err", 0, "^input variable$")

	u.expect("echo 'run: ./server' >capsize.yaml; capsize --in-docker trust; ls ~/.config/capsize/trusted", 0, `\.json`)
	u.expect("capsize --in-docker -- no-such-program", exitcode.Environment, "--in-docker=IMAGE")
	u.expect("capsize --in-docker=capsize-standin/etcd version", exitcode.Environment, "/bin/sh")
}

func TestNothingOutlivesACommandInDocker(t *testing.T) {
	u := newUser(t, 61004)
	for _, signal := range []os.Signal{os.Interrupt, os.Kill} {
		u.expect("rm -rf results", 0)
		run := u.command("exec capsize --in-docker run etcd --runtime containers --nodes 1 --nemesis none --time-limit 1h --rate 10")
		if err := run.Start(); err != nil {
			t.Fatal(err)
		}
		u.await("grep -q ok results/runs/2*/history.jsonl")
		host := u.expect(`docker ps -q --filter "label=capsize.directory=$PWD"`, 0, `^\w+$`)
		cluster := "docker ps -aq --filter label=capsize.host=" + host
		u.expect(cluster, 0, `\w`)

		if err := run.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		if err := run.Wait(); signal == os.Interrupt {
			u.expect("ls results/runs/2*/report.html", 0)
			if run.ProcessState.ExitCode() != exitcode.Interrupted {
				t.Errorf("an interrupt ends the command with %v", err)
			}
		}
		u.await("! docker inspect " + host)
		u.expect(cluster, 0, "^$")
	}
}
