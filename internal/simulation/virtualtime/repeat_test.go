package virtualtime

import (
	"testing"
	"time"
)

func TestTheEarliestDifferingCallIsNamed(t *testing.T) {
	const start = "1000 read = 1 in thread 2 of db #a\n"
	origin := time.Unix(1, 0)
	original := map[string][]byte{
		"n1": []byte(start + "3000000000 write = 5 in thread 2 of db #b\n"),
		"n2": []byte(start + "2000000000 write = 5 in thread 2 of db #b\n"),
	}

	const prefix = "the first system call that differed was on n2 at 1.000 s: write = 5 in thread 2 of db "
	for n2, want := range map[string]string{
		"2000000000 write = 5 in thread 2 of db #c\n": prefix + "had other arguments or data",
		"2000000500 write = 5 in thread 2 of db #b\n": prefix + "came at another time",
		"2000000000 futex = 0 in thread 3 of db #b\n": prefix + "became futex = 0 in thread 3 of db",
		"": prefix + "became no further call",
	} {
		repeated := map[string][]byte{"n1": []byte(start), "n2": []byte(start + n2)}
		if got := firstDivergence(original, repeated, origin); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	if got := firstDivergence(original, original, origin); got != "" {
		t.Errorf("equal records differ: %s", got)
	}
}
