package pool

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

// TestMain lets the test binary act as a worker. Package cli tests workers that execute real runs.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == WorkerCommand {
		_, _ = Serve(context.Background(), os.Stdin, os.Stdout, fakeRun)
		os.Exit(exitcode.Environment)
	}
	os.Exit(m.Run())
}

// fakeRun panics for the target "crash". For any other target, it returns an error that describes the job.
func fakeRun(ctx context.Context, job Job, _ string) (harness.Results, error) {
	if job.Plan.Target == "crash" {
		panic("planted crash")
	}
	if job.Plan.Target == "full" {
		return harness.Results{Dir: "unsaved"}, syscall.ENOSPC
	}
	if job.Plan.Target == "rate" {
		return harness.Results{}, fmt.Errorf("%g", job.Plan.Under(plans.Plan{Rate: 100}).Rate)
	}
	if job.Plan.IsCompose() {
		loaded, err := job.Plan.LoadCompose()
		if err != nil {
			return harness.Results{}, err
		}
		return harness.Results{}, errors.New(loaded.Containers[0].Image)
	}
	if job.Servers["db"].Path != "" {
		return harness.Results{}, errors.New(job.Servers["db"].Path)
	}
	o := consistency.CheckOptionsOf(ctx)
	return harness.Results{}, fmt.Errorf("%v %d %s %t", o.Budget.Time, o.Budget.Memory, o.Engine, o.EveryKey)
}

func TestWorkerInheritsCheckOptions(t *testing.T) {
	options := consistency.CheckOptions{Budget: harness.Budget{Time: time.Minute, Memory: 1024}, Engine: "porcupine", EveryKey: true}
	result := RunInWorker(options.With(t.Context()), t.TempDir(), Job{Plan: plans.Plan{Target: "raft"}})

	const want = "1m0s 1024 porcupine true"
	if result.Err == nil || result.Err.Error() != want {
		t.Errorf("the worker reported %v, want %s", result.Err, want)
	}
}

func TestWorkerTellsAnOpenRateFromNoLimit(t *testing.T) {
	for want, given := range map[string]map[string]bool{"100": nil, "0": {"rate": true}} {
		result := RunInWorker(t.Context(), t.TempDir(), Job{Plan: plans.Plan{Target: "rate", Given: given}})
		if result.Err == nil || result.Err.Error() != want {
			t.Errorf("with the keys %v, the worker reported the rate %v, want %s", given, result.Err, want)
		}
	}
}

func TestWorkerUsesTheServerOfItsParent(t *testing.T) {
	job := Job{Plan: plans.Plan{Target: "kv"}, Servers: harness.Servers{"app": {Path: "/cache/app"}, "db": {Path: "/cache/kv"}}}
	if result := RunInWorker(t.Context(), t.TempDir(), job); result.Err == nil || result.Err.Error() != job.Servers["db"].Path {
		t.Errorf("the worker reported %v, want %s", result.Err, job.Servers["db"].Path)
	}
}

func TestWorkerCrashIsNotAUsageError(t *testing.T) {
	result := RunInWorker(t.Context(), t.TempDir(), Job{Plan: plans.Plan{Target: "crash"}})
	if result.Exit != exitcode.Environment || result.Err == nil || !strings.Contains(result.Err.Error(), "planted crash") {
		t.Errorf("exit code %d, error %v", result.Exit, result.Err)
	}
}

func TestPhasesAreSeparatedFromTheResponse(t *testing.T) {
	phases := ""
	w := responseWriter{onPhase: func(phase harness.Phase) { phases += string(phase) + "," }}
	const response = errorPrefix + "first line\n" + phasePrefix + "quoted from a log\n"
	for _, b := range []byte(phasePrefix + "start\n" + phasePrefix + "final reads\n" + response) {
		_, _ = w.Write([]byte{b})
	}
	if phases != "start,final reads," || string(w.response) != response {
		t.Errorf("phases %q, response %q", phases, w.response)
	}
}

func TestWorkerReportsAFullDisk(t *testing.T) {
	result := RunInWorker(t.Context(), t.TempDir(), Job{Plan: plans.Plan{Target: "full"}})
	if !errors.Is(result.Err, syscall.ENOSPC) || result.Dir != "unsaved" {
		t.Errorf("the worker reported %v for the directory %q", result.Err, result.Dir)
	}
}
