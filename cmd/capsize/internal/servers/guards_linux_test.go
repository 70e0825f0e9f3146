package servers

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const shortRun = "capsize run --nemesis none --time-limit 3s --rate 400 --op-timeout 30s "

func TestAFloodOfOutputHidesNoFailure(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	script := capsizetest.ReadFile(t, "testdata/chatty.sh")
	const panicked = "panic: runtime error: index out of range [recovered]\n\ngoroutine 1 [running]:"
	for _, report := range []string{panicked, "WARNING: DATA RACE\nWrite at 0x00c000012345 by goroutine 7:"} {
		p.write("chatty.sh", strings.Replace(script, panicked, report, 1))
		failure, _, _ := strings.Cut(report, "\n")
		p.typed(shortRun+"--speaks http -- sh {here}/chatty.sh {here}/kv", 1, "n1 logged a failure: "+failure)
		p.typed("grep -v ^debug results/runs/latest/nodes/n1/server.log", 0, failure, "[capsize dropped ")
	}
	p.write("chatty.sh", strings.Replace(script, panicked, "panic: recovered, continuing", 1))
	p.typed(shortRun+"--speaks http -- sh {here}/chatty.sh {here}/kv", 0)
}

func TestASecretThatTheServerRepeatsIsInNoOutput(t *testing.T) {
	t.Parallel()
	p := newProject(t, "redis-server")
	p.write("no-auth.yaml", capsizetest.ReadFile(t, "testdata/no-auth.yaml"))
	p.typed("PW=hunter2Zq.9 capsize run no-auth.yaml --allow-command -v >said 2>&1", 4)
	p.typed("cat said", 0, "'{env:PW}'")
	p.typed("grep -rF Zq.9 said results", 1)
	p.typed("grep 'more time' said", 1) // waiting does not help against a wrong password
}

func TestASecretThatAClientRepeatsIsInNoOutput(t *testing.T) {
	t.Parallel()
	p := newProject(t, "/usr/bin/python3")
	p.write("leaky.py", "import os, urllib.parse\n"+strings.Replace(capsizetest.ReadFile(t, root+"/targets/program/examples/kv/client.py"),
		"def answer(call):\n", `def answer(call):
    if call["key"] != "capsize":  # which asks whether the server is ready
        password = os.environ["PW"]
        print(repr(password.encode()), file=sys.stderr)
        return {"fail": password + " " + urllib.parse.quote(password) + " " + "x" * 160 + password}
`, 1))
	const flags = `--env PW --client '/usr/bin/python3 {here}/leaky.py' -- ./kv >>said 2>&1`
	const password = `export PW='Zq.9"&ü Zq.9 and more'; ` // with a dot, which the page's base64 cannot contain by chance
	p.typed(password+shortRun+flags, 3)
	p.typed(password+"capsize contract "+flags, 1)
	p.typed("grep -F {env:PW} -l said results/runs/latest/{history.jsonl,nodes/n1/client.log}", 0, "said", "history.jsonl", "client.log")
	p.typed("grep -rF Zq.9 said results", 1)
}

func TestAnExtraLineIsTheErrorOfTheClient(t *testing.T) {
	t.Parallel()
	p := newProject(t, "/usr/bin/python3")
	const says = "the client wrote an unexpected line"
	const untilItFails = "capsize run --nemesis none --time-limit 2m --rate 20 "
	twice := capsizetest.ReadFile(t, "testdata/twice.py")
	// This one repeats a response only after it has read the next call.
	late := twice[:strings.Index(twice, "for n, line")] + `import time
for n, line in enumerate(sys.stdin):
    if n == 5:
        print(said, flush=True)
    time.sleep(0.02)
    said = json.dumps(answer(json.loads(line)))
    print(said, flush=True)
`
	for _, client := range []string{twice, late} {
		p.write("twice.py", client)
		p.typed(untilItFails+"--client '/usr/bin/python3 {here}/twice.py' -- ./kv", 4, says)
		p.typed("capsize check latest", 4, says)
	}
	p.write("twice.py", twice)
	p.typed("capsize contract --client '/usr/bin/python3 {here}/twice.py' -- ./kv", 1, "✗ The client writes exactly one line for each request")
}

func TestAScriptThatCannotStartIsExplained(t *testing.T) {
	t.Parallel()
	nativetest.Need(testtier.System(t), "bash")
	p := project{t, t.TempDir()}
	const crlf, missing = "has Windows line endings (CRLF)", "no-such-shell, which is not installed"
	for _, c := range []struct {
		script, command string
		exit            int
		says            string
	}{
		{"#!/bin/sh\r\nexec sleep 9\r\n", "./start.sh", 2, crlf},
		{"#!/bin/sh\r\nexec sleep 9\r\n", "sh -c 'exec {here}/start.sh'", 4, crlf},
		{"if true; then\r\nsleep 9\r\nfi\r\n", "sh {here}/start.sh", 4, crlf},
		{"\ufeff#!/bin/sh\n", "./start.sh", 2, "byte order mark"},
		{"#!/bin/no-such-shell -e\n", "./start.sh", 2, missing},
		{"#!/usr/bin/env no-such-shell\n", "./start.sh", 4, missing},
	} {
		p.write("start.sh", c.script)
		if said := p.typed("chmod +x start.sh; capsize run --speaks http -- "+c.command, c.exit, c.says); strings.Contains(said, "--show") {
			t.Errorf("%q gets the wrong advice:\n%s", c.script, said)
		}
	}

	p.write("start.sh", "#!/bin/no-such-shell\nexit 1\n")
	if said := p.typed("capsize run --speaks http -- sh {here}/start.sh", 4, "exit code 1"); strings.Contains(said, "interpreter") {
		t.Errorf("the first line is blamed, although it was not used:\n%s", said)
	}
}

func TestStopSendsTheSignalOfThePlan(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.write("server.sh", `trap 'exit 42' QUIT; trap '' TERM; "$1" & wait`)
	p.write("stop.yaml", `[{at: 1s, for: 200ms, fault: "stop:one"}]`)
	// kv keeps its data in memory, so the verdict is of no interest.
	p.typed("capsize run --speaks http --time-limit 6s --rate 50 --schedule stop.yaml --stop-signal SIGQUIT -- sh {here}/server.sh {here}/kv; "+
		"capsize show --full; cat results/runs/latest/faults.jsonl", 0, "--stop-signal SIGQUIT", "n1 stopped", "exit code 42")
}
