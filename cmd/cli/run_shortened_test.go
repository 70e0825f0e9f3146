package cli

import (
	"regexp"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

func TestShortenedFaultsAreAnnounced(t *testing.T) {
	const asked = 4 * time.Second
	lanes, err := nemesis.ParsePlan(nemesis.All(), "partition,kill,pause", 0, asked)
	if err != nil {
		t.Fatal(err)
	}
	pattern := regexp.MustCompile(`^to fit into --time-limit 6s, \S+ lasts 1\.1 s instead of --fault-duration 4s; use --time-limit (\w+) `)
	for seed := range uint64(20) {
		test := harness.Test{Target: advised{}, Workload: workloads.Set(), Nemesis: lanes, TimeLimit: 6 * time.Second, Seed: seed}
		note := shortenedFaults(test, asked)
		match := pattern.FindStringSubmatch(note)
		if match == nil {
			t.Fatalf("seed %d: the note is %q", seed, note)
		}
		if note := shortenedFaults(test, 0); note != "" {
			t.Errorf("seed %d, without --fault-duration: %s", seed, note)
		}

		test.TimeLimit, _ = time.ParseDuration(match[1])
		if note := shortenedFaults(test, asked); note != "" {
			t.Errorf("seed %d, after following the advice: %s", seed, note)
		}
	}
}
