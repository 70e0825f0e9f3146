package nights

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// seedsOf returns the seeds that a queue hands out, in order.
func seedsOf(q *Queue, night string) (seeds []uint64) {
	for {
		cell, seed, ok := q.Next()
		if !ok {
			return seeds
		}
		seeds = append(seeds, seed)
		q.End(run(night, cell.Name, seed, harness.Valid))
	}
}

func TestShardsDivideTheSeedsOfASwarm(t *testing.T) {
	const runs = 400
	want := seedsOf(NewQueue([]Cell{{Name: "db", Swarm: true, Seed: 7}}, nil, "1", runs), "1")
	for _, shards := range []int{2, 3, 4, 8} {
		var all []uint64
		for shard := 1; shard <= shards; shard++ {
			q := NewQueue([]Cell{{Name: "db", Swarm: true, Seed: 7, Shard: shard, Shards: shards}}, nil, "1", runs)
			planned := q.RunsLeft()
			own := seedsOf(q, "1")
			if planned != len(own) {
				t.Errorf("shard %d/%d planned %d runs, but had %d", shard, shards, planned, len(own))
			}
			plain := len(slices.DeleteFunc(slices.Clone(own), func(seed uint64) bool { return seed%4 != 0 }))
			if len(own) < runs/shards-1 || plain == 0 || plain > len(own)/2 {
				t.Errorf("shard %d/%d has %d seeds, and %d of them are multiples of 4", shard, shards, len(own), plain)
			}
			all = append(all, own...)
		}
		if slices.Sort(all); !slices.Equal(all, want) {
			t.Errorf("%d shards ran the seeds %v", shards, all)
		}
	}
}

func TestANightFirstRepeatsKnownFailuresAndThenTriesNewSeeds(t *testing.T) {
	history := several("1", "db", 0, harness.Valid, 10, harness.Valid)
	for _, seed := range []uint64{3, 6} {
		history[seed] = run("1", "db", seed, harness.Invalid)
		history[seed].Folder = "runs/kept"
	}
	cells := []Cell{{Name: "db", Swarm: true}}

	q := NewQueue(cells, migrated(history), "2", 3)
	if got, want := seedsOf(q, "2"), []uint64{6, 3, 10, 11, 12}; !slices.Equal(got, want) || !q.IsRepeat("db", 3) || q.IsRepeat("db", 10) {
		t.Errorf("got the seeds %v, want %v", got, want)
	}
	resumed := append(history, run("2", "db", 6, harness.Valid), run("2", "db", 10, harness.Valid))
	if limited, unlimited := NewQueue(cells, migrated(resumed), "2", 3).RunsLeft(), NewQueue(cells, migrated(resumed), "2", 0).RunsLeft(); limited != 3 || unlimited != 0 {
		t.Errorf("after an interrupt, %d runs are left, and %d without a limit", limited, unlimited)
	}
	if got, want := seedsOf(NewQueue(cells, migrated(resumed), "2", 3), "2"), []uint64{3, 11, 12}; !slices.Equal(got, want) {
		t.Errorf("after an interrupt, got the seeds %v, want %v", got, want)
	}
}

func TestRepeatedSeedsCountInNoRate(t *testing.T) {
	repeats := several("2", "db", 5, harness.Invalid, 6, harness.Valid)
	for i := range repeats {
		repeats[i].Seed += 1000
		repeats[i].Repeat = true
	}
	fresh := several("2", "db", 0, harness.Valid, 59, harness.Valid)
	for i := range fresh {
		fresh[i].Operations = 10
		fresh[i].Strikes = 2
		fresh[i].Injected = "kill"
	}

	n := judge(State{Name: "2"}, slices.Concat(several("1", "db", 5, harness.Invalid, 1000, harness.Valid), repeats, fresh))
	if n.Exit != 0 || len(n.Known) != 1 || n.Known[0].Recurred != 5 || n.Known[0].Runs != 0 {
		t.Errorf("exit code %d with the known failures %+v", n.Exit, n.Known)
	}
	got := n.Tested[0]
	if got.Runs != 59 || got.Operations != 590 || got.Strikes != 118 || got.Kinds["kill"] != 59 || got.Repeats != 6 || got.Recurred != 5 {
		t.Errorf("tested %+v", got)
	}
	if got.Bound < 0.049 || got.Bound > 0.05 { // 0.95^59 is just below 5%
		t.Errorf("the bound is %v, want almost 5%%", got.Bound)
	}
}
