package servers

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const (
	contractRun = "capsize run --nemesis none --time-limit 1s --rate 400 --op-timeout 30s --seed 1 "
	noCAS       = "no compare-and-set: tested reads and writes"
)

// TestServersThatLackOperations runs the servers of testdata/partial.
func TestServersThatLackOperations(t *testing.T) {
	t.Parallel()
	nativetest.Need(testtier.System(t), "bash", "go")
	built := t.TempDir()
	if said, err := exec.Command("go", "build", "-o", built, "./testdata/partial").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	partial := " -- " + built + "/partial "
	run := func(name string, test func(p project)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(project{t, t.TempDir()})
		})
	}

	run("the condition is a part of the key", func(p project) {
		server := "--speaks http" + partial + "whole-uri"
		p.typed(contractRun+server, 0, noCAS, "request PUT /registers/capsize-n1-1-other?old=7 8 response 204 No Content")
		p.typed("capsize check latest", 0, noCAS)
		p.typed("capsize check --model register results/runs/latest/history.jsonl", 0)
		p.typed("capsize run results/runs/latest/repro.yaml --allow-command --no-contract", 0, noCAS)

		// A plan that was stored before there was a check replays its false alarm.
		p.typed("grep -v -e ^no_contract -e ^without -e '- cas' results/runs/latest/repro.yaml >old.yaml", 0)
		p.typed("capsize run old.yaml --allow-command", 1, "VIOLATION")
	})
	run("the condition is ignored", func(p project) {
		server := "--speaks http" + partial + "no-query"
		p.typed(contractRun+"--runs 2 "+server, 1, "2 of 2 runs")
		p.typed("capsize show latest", 1, "accepted a compare-and-set")
		p.typed(contractRun+"--without cas "+server, 0)
	})
	run("errors have status 200", func(p project) {
		p.typed(contractRun+"--speaks http"+partial+"always-200", 2, "got 200 OK: Error: no such row", "--empty-if", "--no-contract")
	})
	run("writes get 404", func(p project) {
		p.typed(contractRun+"--runs 2 --speaks http"+partial+"read-only", 2, "does not support write", "got 404 Not Found", "--call")
	})
	run("reads are stale", func(p project) {
		said := p.typed(contractRun+"--speaks http"+partial+"late", 1, "VIOLATION")
		if p.typed("grep -m1 cas results/runs/latest/history.jsonl", 0); strings.Contains(said, "compare-and-set:") {
			p.Errorf("an operation was left out:\n%s", said)
		}
	})
	run("the first writes fail", func(p project) {
		p.typed("capsize contract --speaks http"+partial+"electing", 0, "✓ A write succeeds")
	})
	run("there is no template", func(p project) {
		calls := "--no-contract --call 'read=GET /registers/{key}' --call 'write=PUT /registers/{key} {value}' --empty-if ^404"
		p.typed(contractRun+calls+partial+"no-query", 0, noCAS)
	})
	run("Redis without EVAL", func(p project) {
		server := "--speaks redis" + partial + "no-eval"
		p.typed(contractRun+server, 0, noCAS, "unknown command 'EVAL'")
		p.typed(contractRun+"--workload set "+server, 2, "unknown command 'SMEMBERS'")
		p.typed("capsize contract --op-timeout 30s "+server, 0, "✓ The optional operation cas is reported as unsupported")
	})
	run("the client says so", func(p project) {
		nativetest.Need(testtier.System(p.T), "/usr/bin/python3")
		p.write("client.py", strings.Replace(capsizetest.ReadFile(p.T, root+"/targets/program/examples/kv/client.py"), "def answer(call):\n",
			"def answer(call):\n    if call['f'] == 'cas':\n        return {'unsupported': True}\n", 1))
		p.typed(contractRun+"--time-limit 2s -c 2 --client '/usr/bin/python3 {here}/client.py'"+partial+"no-query", 0, noCAS, `response {"unsupported": true}`)
	})
}
