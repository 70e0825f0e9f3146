package program

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// stopSignals are the signals that servers use for an orderly shutdown.
var stopSignals = []string{"SIGTERM", "SIGINT", "SIGQUIT", "SIGHUP", "SIGUSR1", "SIGUSR2", "SIGWINCH", "SIGPWR"}

// stopSignalOf returns the signal that stops the server of a plan, or "" for the default.
func stopSignalOf(p plans.Plan) (string, error) {
	if p.StopSignal == "" {
		if p.Run.Name() == "postgres" { // which waits for its clients to disconnect after SIGTERM
			return "SIGINT", nil
		}
		return "", nil
	}

	signal := "SIG" + strings.TrimPrefix(strings.ToUpper(p.StopSignal), "SIG")
	if !slices.Contains(stopSignals, signal) {
		return "", advice.Refuse("invalid stop signal %q", p.StopSignal).Try("use one of " + strings.Join(stopSignals, ", "))
	}
	return signal, nil
}
