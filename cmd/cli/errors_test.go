package cli

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/cli/internal/planflags"
	"github.com/capsize-dev/capsize/cmd/cli/internal/pool"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// inputWords look like what errors word for the user: flags with their values, and commands.
var inputWords = []string{
	"--port 7000", "--tls", "--runtime native", "--no-contract", "(or --leader)", "--call 'read GET'", "capsize run", "capsize list faults",
	"and", "", "%s", "é",
}

func TestErrorsQuoteInputAsItWasTyped(t *testing.T) {
	asCapsize(t)
	os.Args[0] = "./own"
	t.Chdir(t.TempDir())
	mistakes := []string{
		"target: %q", "workload: %q", "nemesis: %q", "runtime: %q", "concurrency: %q", "time_limit: %q", "require: %q", "%q: 1",
		"{target: etcd, options: [%q]}", "{speaks: http, run: [%q]}", "{speaks: %q, run: go}", "{speaks: http, run: go, files: [%q]}",
	}

	random := rand.New(rand.NewPCG(1, 1))
	for i := range 20 * len(mistakes) {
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
	a := asCapsize(t)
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
