package nightly

import (
	"bytes"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
)

func TestAMergeCountsTheCoverageOfARepeatedRunOnce(t *testing.T) {
	var merged coverageOfNight
	for _, jobs := range [][]string{{"a --seed 1", "a --seed 2"}, {"a --seed 2", "a --seed 3"}, {"a --seed 1"}} {
		dir := t.TempDir()
		shard := coverageOfNight{{Name: "server", Jobs: jobs, Profile: coverage.Profile{Runs: len(jobs)}}}
		if err := shard.write(dir); err != nil {
			t.Fatal(err)
		}
		if err := merged.merge(dir); err != nil {
			t.Fatal(err)
		}
	}
	if len(merged) != 1 || merged[0].Runs != 3 {
		t.Errorf("got %d profiles, the first with %d runs; want one with 3", len(merged), merged[0].Runs)
	}
}

func TestUnreadableCoverageIsReportedOnce(t *testing.T) {
	var stderr bytes.Buffer
	n := night{display: &console.Console{Stderr: &stderr}}
	run := pool.Result{
		Job:      pool.Job{Servers: harness.Servers{"": {Path: "/bin/server"}}},
		Coverage: coverage.Samples{"": {Packages: [][]byte{[]byte("overwritten")}}},
	}
	n.addCoverage(run)
	n.addCoverage(run)

	if got := strings.Count(stderr.String(), "cannot read the code coverage of server"); got != 1 {
		t.Errorf("got %d warnings, want 1:\n%s", got, &stderr)
	}
}
