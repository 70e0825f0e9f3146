package cli

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
)

func writeFile(t *testing.T, name, content string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

// runInit runs capsize init, and returns what it printed and the plan that it left.
func runInit(t *testing.T, args ...string) (string, plans.Plan) {
	t.Helper()
	t.Setenv("XDG_CONFIG_HOME", t.TempDir()) // init trusts its plan
	var out bytes.Buffer
	a := advisedApp()
	a.Stdout = &out
	c := a.initCommand()
	c.SetArgs(append([]string{}, args...))
	if err := c.Execute(); err != nil {
		t.Fatal(err)
	}
	p, err := plans.Read(plans.DefaultFile)
	if err != nil {
		t.Fatal(err)
	}
	return out.String(), p
}

// everyServerFlag has the flags that describe a server and can be combined.
var everyServerFlag = []string{
	"--speaks", "http", "--call", "read=GET /{key} -> .value", "--call", `write=POST /k {"{key}": "{value}", "a": 1}`,
	"--header", "A: b, c", "--empty-if", "^no", "--mismatch-if", "was 'x'", "--failed-if", "a|b", "--no-contract",
	"--ready", "GET /up", "--leader", "echo n1", "--file", "a.conf=id = {number}", "--port", "81", "--failover", "3s",
}

func TestInitKeepsEveryServerFlag(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "compose.yaml", "services: {a: {image: a}}") // a command overrides it
	_, got := runInit(t, append(slices.Clone(everyServerFlag), "--", "./kv")...)

	want, err := typed(t, everyServerFlag...)
	if err != nil {
		t.Fatal(err)
	}
	want.Run = plans.Command{"./kv"}
	want.File = plans.DefaultFile
	if diff := cmp.Diff(want, got, samePlan); diff != "" {
		t.Errorf("the plan (-want +got):\n%s", diff)
	}
}

func TestTheRerunCommandHasEveryServerFlag(t *testing.T) {
	want, err := typed(t, everyServerFlag...)
	if err != nil {
		t.Fatal(err)
	}
	want.Target = "kv"
	want.Run = plans.Command{"./kv"}

	command := planflags.Command(want, plans.Plan{}).String()
	flags, hasCommand := strings.CutSuffix(command, " -- ./kv")
	got, err := typed(t, split(flags)[2:]...)
	got.Run = want.Run
	if diff := cmp.Diff(want, got, samePlan); err != nil || !hasCommand || diff != "" {
		t.Errorf("%s: %v\n%s", command, err, diff)
	}
}

func TestTheRerunCommandNamesThePlanFile(t *testing.T) {
	t.Chdir(t.TempDir())
	const roles = "roles:\n  db: {run: sleep 9}\n  app: {run: sleep 9, nodes: 2, speaks: http}\nnemesis: pause:app\n"
	long := strings.Repeat("x", 200) // with its name, too long for a command line
	writeFile(t, "roles.yaml", roles+"env: {A: b}\n")
	writeFile(t, "files.yaml", "run: sleep 9\nspeaks: http\nfiles: {a: "+long+"}\n")
	writeFile(t, "nightly.yaml", roles+"workloads: [register, set]\n")

	for flags, want := range map[string]string{
		"roles.yaml": "capsize run roles.yaml --allow-command --seed 7",
		"roles.yaml -n 3 --nemesis kill:db --env C=d": "capsize run roles.yaml --allow-command --nemesis kill:db --nodes 3 --env C=d --seed 7",
		"files.yaml --file b=c":                       "capsize run files.yaml --allow-command --file b=c --seed 7",
		"files.yaml --file b=" + long:                 runreport.ReproCommand,
	} {
		if test, _ := resolved(t, strings.Fields(flags+" --seed 7")...); test.Repro != want {
			t.Errorf("%s: got %s\nwant %s", flags, test.Repro, want)
		}
	}

	nightly, err := advisedApp().runner.Parts.ReadMany([]string{"nightly.yaml"})
	if err != nil {
		t.Fatal(err)
	}
	if test, _, err := resolve(advisedApp(), nightly[0].Plan); err != nil || test.Repro != runreport.ReproCommand {
		t.Errorf("a run of a nightly plan is repeated with %q, %v", test.Repro, err)
	}
}

func TestAnUnknownRoleIsRefusedBeforeTheRun(t *testing.T) {
	p, err := plans.Parse([]byte("roles: {store: {run: sleep 9}, app: {run: sleep 9, speaks: http}}\nnemesis: pause:stor"), "plan")
	if err == nil {
		_, _, err = resolve(advisedApp(), p)
	}
	if err == nil || !strings.Contains(err.Error(), `did you mean "store"?`) {
		t.Errorf("got %v", err)
	}
}
