package servers

import (
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
)

func TestTheGuideToScenariosShowsRealRuns(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	t.Parallel()
	p := newProject(t, "sed")
	guide := capsizetest.ReadFile(t, root+"/docs/scenarios.md")
	plans := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(guide, -1)
	commands := regexp.MustCompile(`(?m)^\$ (.*)`).FindAllStringSubmatch(guide, -1)
	expected := []struct {
		exit int
		says string
	}{
		{}, {}, {exitcode.Violation, "s read x on n3 n3: 1"}, {}, {exitcode.Valid, "VALID 20 runs of relay"},
	}
	if len(commands) != len(expected) {
		t.Fatalf("the guide has %d commands, but this test knows %d", len(commands), len(expected))
	}

	for i, want := range expected {
		line := commands[i][1]
		if i > 1 { // each shell has its own trust store
			line = commands[1][1] + " && " + line
		}
		said := p.typed(line, want.exit)
		for _, text := range []string{said, guide} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want.says) {
				t.Errorf("%s: %q is missing in:\n%s", commands[i][1], want.says, text)
			}
		}
		if _, dir, isChanged := strings.Cut(commands[i][1], " && cd "); isChanged {
			p.dir += "/" + dir
			p.write("report.yaml", plans[0][1])
		}
	}

	p.write("deposed.yaml", plans[1][1])
	p.typed("capsize run deposed.yaml", exitcode.Violation, "stale")
}

const rosterPlan = `run: go run . {added:-added} {name}
nodes: 4
speaks: http
calls:
  read: GET /{key}
  write: PUT /{key} {value}
empty_if: 404
add_member: POST /members/{member}
remove_member: DELETE /members/{member}
`

func newRoster(t *testing.T) project {
	p := newProject(t)
	p.write("main.go", capsizetest.ReadFile(t, "testdata/roster/main.go"))
	p.write("go.mod", "module roster\n\ngo 1.27\n")
	return p
}

func TestAScenarioChangesTheMembers(t *testing.T) {
	for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime, harness.ContainerRuntime} {
		t.Run(runtime, func(t *testing.T) {
			t.Parallel()
			p := newRoster(t)
			if runtime == harness.ContainerRuntime {
				containerstest.Need(testtier.System(t))
			}
			p.write("capsize.yaml", rosterPlan+`scenario:
  - write x 1 on n2
  - in n2: GET /members/n4 -> .member -> false
  - start n4
  - until n4 logs n4 starts, added: true
  - until read x on n4 -> 1
  - let gone = n3
  - leave:gone
  - in n1: GET /members/{gone} -> /false/
  - heal
  - until read x on gone -> 1
`)
			p.typed("capsize run --allow-command --runtime "+runtime, exitcode.Valid, "every step happened")
			p.typed("grep -c starts results/runs/latest/nodes/n4/server.log | grep -x 1", 0)
		})
	}
}

func TestAScenarioRunsShellCommands(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	const plan = "run: ./kv\nspeaks: http\nenv: [WORD]\nscenario:\n  - let a = one\n  - in a: "
	for _, runtime := range []string{harness.VirtualRuntime, harness.NativeRuntime} {
		run := "WORD=hidden-word capsize run --allow-command --runtime " + runtime
		p.write("capsize.yaml", plan+"echo {a} {name} -> n1 n1\n  - in a: echo $WORD -> other\n")
		said := p.typed(run, exitcode.Violation, "step 3")
		p.typed("! grep -r hidden-word results", 0)
		if strings.Contains(said, "hidden-word") {
			t.Errorf("the secret is in:\n%s", said)
		}
		p.write("capsize.yaml", plan+"exit 7\n")
		p.typed(run, exitcode.Unknown, "step 2")
	}
}

func TestAnApplicationIsTestedAfterAScenarioWithoutRequests(t *testing.T) {
	t.Parallel()
	p := newRoster(t)
	p.write("capsize.yaml", "run: go run . {name}\ncalls: {status: GET /members/n2}\nscenario: [pause:n2 for 1s]\n")
	p.typed("capsize run --allow-command --runtime simulation", exitcode.Valid, "every step happened")
}

func TestASearchChangesTheMembersIfThePlanSaysHow(t *testing.T) {
	t.Parallel()
	p := newRoster(t)
	p.write("capsize.yaml", strings.Replace(rosterPlan, "nodes: 4", "nodes: 3\nrejoins: true", 1))
	p.typed("capsize run --allow-command --runtime simulation --nemesis leave:n2,wipe:n3 --time-limit 8s --rate 20",
		exitcode.Valid, "under 2 faults")
}

func TestShrinkEndsWithAScenarioThatFailsAgain(t *testing.T) {
	t.Parallel()
	p := newProject(t)
	p.typed("capsize run raft/local-reads --runtime simulation --nodes 3 --seed 1 --rate 100 --time-limit 5s "+
		"--nemesis partition:leader", exitcode.Violation)
	p.typed("capsize shrink latest --out small", 0, "as a scenario")
	p.typed("capsize run small/scenario/repro.yaml", exitcode.Violation, "stale", "let leader1 = leader")
}
