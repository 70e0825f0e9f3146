package checkers_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestVerdictsSurviveChangesOfForm writes what was read in another form than what was written. Right answers stay
// right, and wrong ones wrong.
func TestVerdictsSurviveChangesOfForm(t *testing.T) {
	if testing.Short() {
		t.Skip("checks thousands of random histories")
	}
	changes := map[string]func(v any) any{
		"text":             func(v any) any { return fmt.Sprint(v) },
		"a list of one":    func(v any) any { return []any{v} },
		"a map":            func(v any) any { return []any{[]any{"value", v}} },
		"text in a map":    func(v any) any { return []any{[]any{"value", fmt.Sprint(v)}} },
		"behind a version": func(v any) any { return []any{int64(700), v} },
	}
	models := []string{"register", "cas-register", "append", "set", "queue", "unordered-queue", "counter"}
	for _, model := range testtier.QuickSample(3, models) {
		for name, change := range changes {
			if model == "counter" && name != "text" { // a list would be that of a set
				continue
			}
			if (model == "append" || model == "set") && name == "behind a version" { // an operation can keep only one version
				continue
			}
			wrong := 0
			for n := range 40 {
				d := dice{model: model, key: "x", ops: 16, processes: 2 + n%3, pending: 10, lies: 50 * (n % 2)}
				pairs := d.roll(rand.New(rand.NewPCG(uint64(n), 3)))
				_, want := understood(t, model, pairs)
				changed := slices.Clone(pairs)
				for i := range changed {
					if p := &changed[i]; d.tells(p.F) {
						p.Output = inForm(p.Output, change)
					}
				}
				h, got := understood(t, model, changed)
				if got.Validity != want.Validity {
					t.Errorf("%s, %s, %d: %v, as it was: %v\n%s%q", model, name, n, got.Validity, want.Validity, listing(changed), h.Notes)
				}
				if len(want.Anomalies) > 0 {
					wrong++
				}
			}
			if wrong < 5 || wrong > 35 {
				t.Errorf("%s, %s: %d histories are wrong", model, name, wrong)
			}
		}
	}
}

// inForm changes a value, or every element of a list.
func inForm(v any, change func(any) any) any {
	list, isList := v.([]int64)
	if v == nil || !isList {
		if v != nil {
			v, _ = history.Normalize(change(v))
		}
		return v
	}
	out := make([]any, len(list))
	for i, e := range list {
		out[i] = change(e)
	}
	v, _ = history.Normalize(out)
	return v
}
