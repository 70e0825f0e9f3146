package seriesreport

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// The expected values are counted while the runs are generated, without the code that judges a night.
func TestEachFigureOfANightFollowsFromItsRuns(t *testing.T) {
	markup := regexp.MustCompile(`(<[^>]*>|[|\s])+`)
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		history := make([]nights.Run, 5+rng.IntN(40))
		var operations, strikes, failed int
		for i := range history {
			r := nights.Run{
				Night: "1", Cell: "kv", Target: "kv", Faults: "kill", Seed: uint64(i), Virtual: true,
				Verdict: harness.Valid, Operations: 1 + rng.IntN(5000), Strikes: 1 + rng.IntN(9),
			}
			if i == 0 || i > 1 && rng.IntN(3) == 0 { // so that both verdicts occur
				r.Verdict = harness.Invalid
				r.Failure = nights.Fingerprint{Target: "kv", Anomaly: "stale read", Faults: "kill"}
				failed++
			}
			operations += r.Operations
			strikes += r.Strikes
			history[i] = r
		}
		runs := len(history)

		n := judge("1", history)
		if got := n.Tested[0]; n.Virtual != runs || got.Operations != operations || got.Strikes != strikes {
			t.Errorf("seed %d: the JSON has %d runs and %+v", seed, n.Virtual, got)
		}
		var text, markdown, page strings.Builder
		for _, err := range []error{
			NightText(&text, n, "nightly.html", layout.TextOptions{}), NightMarkdown(&markdown, n), NightHTML(&page, n),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}

		ops := prose.Number(operations)
		row := fmt.Sprintf("kv %d %s %d", runs, ops, strikes)
		for report, tested := range map[string]string{
			text.String():     fmt.Sprintf("%d runs with %s operations and %d faults", runs, ops, strikes),
			markdown.String(): row,
			page.String():     row,
		} {
			report = markup.ReplaceAllString(report, " ")
			for _, want := range []string{
				tested, "First seen in kv: stale read.", fmt.Sprintf(" %d of %d runs", failed, runs),
				fmt.Sprintf(" %d simulated runs (%d valid, %d violating)", runs, runs-failed, failed),
			} {
				if !strings.Contains(report, want) {
					t.Errorf("seed %d: %q is missing from\n%s", seed, want, report)
				}
			}
		}
	}
}
