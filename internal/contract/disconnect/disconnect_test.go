package disconnect

import (
	"math/rand/v2"
	"testing"
)

func TestTheFirstSegmentEndsAndLaterOnesTakeTurns(t *testing.T) {
	for seed := range uint64(20) {
		chooser := NewChooser([]Ending{Reset, Close}, rand.New(rand.NewPCG(seed, 0)))
		var previous Ending
		spared, allSpared := 0, 0
		for i := range 200 {
			ending, delivered, ends := chooser.Next(make([]byte, 100))
			if !ends {
				spared++
				allSpared++
				if i == 0 || spared > maxSpared || delivered != 100 {
					t.Fatalf("seed %d: segment %d passed with %d bytes, after %d others", seed, i, delivered, spared-1)
				}
				continue
			}
			if want := map[Ending]int{Reset: 0, Close: 50}[ending]; ending == previous || delivered != want {
				t.Fatalf("seed %d: %s after %s delivered %d bytes", seed, ending, previous, delivered)
			}
			previous = ending
			spared = 0
		}
		if allSpared < 100 {
			t.Errorf("seed %d: only %d of 200 segments passed", seed, allSpared)
		}
	}
}

func TestACloseSparesTheHeadOfAnHTTPResponse(t *testing.T) {
	const head = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n"
	for data, want := range map[string]string{head + "body": head + "bo", head: head, "text\r\n\r\n": "text"} {
		if got := data[:middleOf([]byte(data))]; got != want {
			t.Errorf("%q arrives as %q, want %q", data, got, want)
		}
	}
}
