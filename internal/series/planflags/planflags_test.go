package planflags

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/kballard/go-shellquote"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestThePrintedClientIsTheSameCommand(t *testing.T) {
	for _, client := range []plans.Command{{"python3", "my client.py"}, {"sh", "-c", "cd /x\n\texec ./c 'a;b' \"$1\""}, {"c", "it's; so"}} {
		var again plans.Command
		line := commandValue{&client}.String()
		if err := (commandValue{&again}).Set(line); err != nil || !cmp.Equal(again, client) {
			t.Errorf("--client %q is read as %q, want %q: %v", line, []string(again), []string(client), err)
		}
	}
}

// texts are values that YAML or a shell would misread unless they are quoted.
var texts = []string{
	"plain", "two words", "it's", `say "hi"`, "a: b", "# no comment", "{name}:8080", "[1]", "$HOME", "a;b|c", "no", "null", "1e3", "-x", "*", "é",
	`back\slash`, strings.Repeat("long text ", 12) + "end",
}

// randomPlan returns a plan in which each of some keys is set with probability 1/3. A key of a new type fails the test.
func randomPlan(t *testing.T, rng *rand.Rand, keys []plankey.Key) plans.Plan {
	t.Helper()
	text := func() string { return texts[rng.IntN(len(texts))] }
	valid := map[string]string{"regions": "2+1:70ms", "expect": "violation"} // the reader checks these

	var p plans.Plan
	for _, key := range keys {
		if rng.IntN(3) > 0 {
			continue
		}
		switch field := key.In(&p).Addr().Interface().(type) {
		case *string:
			*field = text()
			if valid[key.Name] != "" {
				*field = valid[key.Name]
			}
		case *[]string:
			for i := range 1 + rng.IntN(2) {
				*field = append(*field, fmt.Sprintf("name%d%s%s", i, key.Separator, text()))
			}
		case *plans.Command:
			*field = plans.Command{"./server", text(), text()}
		case *bool:
			*field = true
		case *int:
			*field = 1 + rng.IntN(9000)
		case *float64:
			*field = float64(1+rng.IntN(9000)) / 8
		case *time.Duration:
			*field = time.Duration(1+rng.IntN(9000)) * []time.Duration{time.Millisecond, time.Second, time.Minute}[rng.IntN(3)]
		case **uint64:
			*field = new(rng.Uint64())
		case *[]nemesis.Line:
			*field = []nemesis.Line{{At: time.Duration(rng.IntN(9000)) * time.Millisecond, For: time.Second, Fault: "kill:one"}}
		case *plans.Steps:
			*field = plans.Steps{"kill:n1 for 1s", "in n1: echo " + fmt.Sprintf("%q", text())}
		case *nights.Accepted:
			*field = nights.Accepted{text(): "see " + text()}
		case *plans.Checks:
			*field = plans.Checks{{Name: fmt.Sprintf("%.50s", text()), Service: text(), Text: text()}}
		case *plans.TestCommands:
			*field = plans.TestCommands{{Name: fmt.Sprintf("finally_%d", rng.IntN(9000)), Service: text(), Line: plans.Command{"check", text()}.String()}}
		case *plans.Roles:
			ofRole := slices.DeleteFunc(plans.Declarations(), func(key plankey.Key) bool { return !key.Is(plankey.Role) })
			*field = plans.Roles{{Name: "db", Plan: randomPlan(t, rng, ofRole)}, {Name: "app", Plan: randomPlan(t, rng, ofRole)}}
		default:
			t.Fatalf("this test cannot make a value for the key %s", key.Name)
		}
	}
	return p
}

var samePlan = cmp.Options{cmpopts.IgnoreFields(plans.Plan{}, "Given"), cmpopts.EquateEmpty()}

func TestRandomPlansSurviveYAML(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		p := randomPlan(t, rng, plans.Declarations())
		if i := slices.IndexFunc(p.Roles, plans.Role.Speaks); i >= 0 { // a file has the number of nodes in that role
			p.Nodes = p.Roles[i].Plan.Nodes
		}

		again, err := plans.Parse(p.Text(), "plan.yaml")
		if diff := cmp.Diff(p, again, samePlan); err != nil || diff != "" {
			t.Fatalf("%v\n%s\n%s", err, p.Text(), diff)
		}
	}
}

func TestRandomPlansSurviveFlags(t *testing.T) {
	withOwnFlag := slices.DeleteFunc(slices.Clone(keys), func(key plankey.Key) bool { return key.FlagField != "" })
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		p := randomPlan(t, rng, withOwnFlag)
		if needsFile(p) {
			p.Files = nil
		}
		p.Target = "kv"
		p.Run = plans.Command{"./kv", texts[rng.IntN(len(texts))]}
		p.ScheduleFile = texts[rng.IntN(len(texts))]

		line := Command(p, plans.Plan{}).String()
		words, err := shellquote.Split(line)
		if err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		var again plans.Plan
		var flags pflag.FlagSet
		flags.SetInterspersed(true)
		Bind(&flags, &again)
		if err := flags.Parse(words[2:]); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		again.Target = flags.Arg(0)
		again.Run = flags.Args()[flags.ArgsLenAtDash():]
		if diff := cmp.Diff(p, again, samePlan); diff != "" {
			t.Fatalf("%s\n%s", line, diff)
		}
	}
}
