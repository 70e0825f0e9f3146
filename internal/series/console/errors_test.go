package console

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

func TestErrorsAreFoldedButCommandsAreNot(t *testing.T) {
	const quoted = "\n    run: a quoted command that is longer than the line"
	unsupported := advice.Refuse("the cluster does not support the fault")
	rerun := cmdline.New("run", "raft").With("workload", "register").With("seed", 7)

	for want, err := range map[string]error{
		"! the cluster does not support\n  the fault\n  do     capsize run raft --workload register --seed 7": Suggest(unsupported, rerun),
		"! role a: short\n  do     capsize run raft --workload register --seed 7\n         repeats it": fmt.Errorf("role a: %w",
			Suggest(advice.Refuse("short"), rerun, "repeats it")),
		"! short:" + quoted: advice.Refuse("short:" + quoted),
		"! short\n  why    the file is not where\n         it was\n  do     set the node's\n         --ready\n         'GET /a -> .b' too": advice.Refuse("short").Because(errors.New("the file is not where it was")).Try("set the node's --ready 'GET /a -> .b' too"),
	} {
		if got := new(Console).ErrorText("! ", err, 30); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		if got := new(Console).ErrorText("! ", err, math.MaxInt); got != "! "+err.Error() {
			t.Errorf("in a log, got\n%s\nwant\n! %s", got, err)
		}
	}
}

func TestEveryLineOfAdviceNamesPlanKeys(t *testing.T) {
	err := advice.Refuse("no --port").
		Tryf("choose another %s, as in"+remedy.NextLine+"%s", remedy.Set("workload"), remedy.Set("call", "read=GET {key}"))
	want := "! no --port\n  do     choose another \"workload\", as in\n         calls: {read: 'GET {key}'}"
	c := Console{Naming: planflags.Naming{}}
	if got := c.ErrorText("! ", err, 80); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
