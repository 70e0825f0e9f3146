package containers

import "testing"

func TestReachingTheMemoryLimitCountsWithoutAnOutOfMemoryEvent(t *testing.T) {
	for events, want := range map[string]int64{
		"low 0\nhigh 3\nmax 41\noom 0\noom_kill 0\n": 41,
		"low 0\nhigh 3\nmax 0\noom 0\noom_kill 1\n":  0,
		"": 0,
	} {
		if got := limitHitsIn(events); got != want {
			t.Errorf("%q: got %d, want %d", events, got, want)
		}
	}
}
