package checkers_test

import (
	"cmp"
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/workloads"
)

// TestGolden compares the verdict on some thousand histories with testdata/golden.txt: of each history the verdict, and
// of each anomaly its name, key, count and number of operations. A change of the checkers leaves the file as it is, or
// its commit says which line changed and why. The histories are those of results/gallery and random ones of each model.
func TestGolden(t *testing.T) {
	testtier.Checkout(t, "..")
	if testing.Short() {
		t.Skip("checks every history of the gallery")
	}
	var lines []string
	runs, _ := filepath.Glob("../results/gallery/*/history.jsonl.zst")
	if len(runs) < 10 {
		t.Fatalf("the gallery has %d histories", len(runs))
	}
	for _, file := range runs {
		name := filepath.Base(filepath.Dir(file))
		h, _, err := history.ReadFile(file, history.ReadOptions{})
		if err != nil {
			t.Fatal(err)
		}
		model, _, err := checkers.Guess(workloads.Models(), h)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		lines = append(lines, "gallery/"+name+" "+model.Name+" "+outcome(t, model.Name, h))
	}
	for _, model := range append(slices.Clone(datatypes), "set") {
		for n := range 250 {
			h := goldenHistory(model, n)
			lines = append(lines, fmt.Sprintf("%s/%d %s", model, n, outcome(t, model, h)))
		}
	}
	got := strings.Join(lines, "\n") + "\n"
	const file = "testdata/golden.txt"
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	differ := 0
	for i, line := range strings.Split(string(want), "\n") {
		if i >= len(lines) || line != lines[i] {
			if differ++; differ <= 20 && line != "" {
				t.Errorf("was %s\nnow %s", line, slices.Concat(lines, []string{""})[min(i, len(lines))])
			}
		}
	}
	if string(want) != got {
		t.Errorf("%d verdicts differ (go test ./checkers -run Golden -update writes them anew)", max(differ-1, 1))
	}
}

// goldenHistory is a random history: half of them small, half with values that are written again, most with a few lies.
func goldenHistory(model string, n int) history.History {
	id := fnv.New64()
	id.Write([]byte(model))
	rng := rand.New(rand.NewPCG(id.Sum64(), uint64(n)))
	d := dice{
		model: model, key: "x", ops: 8 + 32*(n%2), processes: 2 + n%4, pending: 5 * (n % 3), fails: 10 * (n % 2),
		lies: []int{0, 5, 10, 20}[n%4], values: []int{0, 3}[n/2%2], spurious: 5 * (n / 4 % 2),
	}
	if d.isQueue() && d.values > 0 {
		d.ops, d.pending = 12, 0 // the search for an order of a queue with equal values is exponential
	}
	return history.History{Pairs: d.keys(rng, 1+n%3)}
}

func outcome(t *testing.T, model string, h history.History) string {
	v, err := checkerOf(t, model).Check(consistency.CheckOptions{VerdictOnly: true}.With(context.Background()), h)
	if err != nil {
		return "error: " + err.Error()
	}
	slices.SortFunc(v.Anomalies, func(a, b consistency.Anomaly) int { return cmp.Compare(a.Name, b.Name) })
	line := v.Validity.String()
	for _, a := range v.Anomalies {
		line += fmt.Sprintf("; %s %s %d×, %d ops", a.Name, a.Key, a.Count, len(a.Witness))
	}
	return line
}
