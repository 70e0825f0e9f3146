package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/workloads"
)

// inputWords look like what errors word for the user: flags with their values, and commands.
var inputWords = []string{
	"--port 7000", "--tls", "--runtime native", "--no-contract", "(or --leader)", "--call 'read GET'", "capsize run", "capsize list faults",
	"and", "", "%s", "é",
}

func TestErrorsQuoteInputAsItWasTyped(t *testing.T) {
	defer func(name string) { os.Args[0] = name }(os.Args[0])
	os.Args[0] = "./own"
	t.Chdir(t.TempDir())
	mistakes := []string{
		"target: %q", "workload: %q", "nemesis: %q", "runtime: %q", "concurrency: %q", "time_limit: %q", "require: %q", "%q: 1",
		"{target: etcd, options: [%q]}", "{speaks: http, run: [%q]}", "{speaks: %q, run: go}", "{speaks: http, run: go, files: [%q]}",
	}

	random := rand.New(rand.NewPCG(1, 1))
	for i := range testtier.Quick(4, 20) * len(mistakes) {
		typed := "x"
		for range 1 + random.IntN(3) {
			typed += " " + inputWords[random.IntN(len(inputWords))]
		}
		typed += " y"
		plan := fmt.Sprintf(mistakes[i%len(mistakes)], typed)
		writeFile(t, "plan.yaml", plan)

		a := newApp(everything(), io.Discard, io.Discard)
		root := a.root()
		root.SetArgs([]string{[]string{"run", "nightly"}[random.IntN(2)], "plan.yaml", "--allow-command"})
		err := root.ExecuteContext(t.Context())

		inLog := a.ErrorText("! ", err, math.MaxInt)
		if !strings.Contains(inLog, typed) {
			t.Errorf("%s\n%s", plan, inLog)
		}
		// A terminal may break the line, but not within quotes.
		onTerminal := a.ErrorText("! ", err, 40+random.IntN(60))
		if quoted := strconv.Quote(typed); strings.Count(onTerminal, quoted) != strings.Count(inLog, quoted) {
			t.Errorf("%s\n%s", plan, onTerminal)
		}
	}
}

func TestAWorkerSendsItsAdviceAsData(t *testing.T) {
	a := quietApp()
	job := registerJob("raft", time.Second)
	job.Plan.Concurrency = "--nodes 3"
	result := pool.RunInWorker(t.Context(), t.TempDir(), job)

	for want, naming := range map[string]remedy.Naming{`"--nodes 3" for --concurrency`: nil, `"--nodes 3" for "concurrency"`: planflags.Naming{}} {
		a.Naming = naming
		if got := a.ErrorText("! ", result.Err, math.MaxInt); !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAStoredRunKeepsItsAdviceAsData(t *testing.T) {
	failure := advice.Refuse("n1 exited").Because(errors.New("unknown flag --port")).Tryf("set %s", remedy.Set("port", "7"))
	do := remedy.Textf("confirm it with %s", remedy.Set("runtime", "native"))
	recorded := harness.Recorded{
		Info:   harness.RunInfo{Error: failure.Error(), ErrorParts: remedy.Describe(failure)},
		Events: []harness.Event{{Kind: harness.Noticed, Text: "n1 ignored --runtime; " + do.String(), AdviceParts: &do}},
	}
	var res harness.Results
	encoded, err := json.Marshal(harness.Judge(t.Context(), recorded, workloads.Register().Checker, harness.Budget{}))
	if err := errors.Join(err, json.Unmarshal(encoded, &res)); err != nil {
		t.Fatal(err)
	}

	var printed strings.Builder
	if err := runreport.Text(&printed, figure.Input{Results: res}, layout.TextOptions{Naming: planflags.Naming{}}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"why unknown flag --port", "do set port: 7", "ignored --runtime; confirm it with runtime: native"} {
		if !strings.Contains(unwrapped(printed.String()), want) {
			t.Errorf("%q is missing:\n%s", want, &printed)
		}
	}
}
