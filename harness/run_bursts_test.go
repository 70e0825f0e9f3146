package harness

import (
	"errors"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

func TestBurstsMoveTheCallsToTheEdgesOfFaults(t *testing.T) {
	const edge = 60 * time.Millisecond
	// callsOf returns the number of calls in a load, and how many came just before a fault and just after a heal.
	callsOf := func(tuning Tuning) (all, before, after, inBursts int) {
		test := fakeTest(t)
		test.Rate = 20
		test.Tuning = tuning
		res, err := inBubble(t, test)
		if err != nil {
			t.Fatal(err)
		}
		h := recordedOf(t, res).History
		for _, p := range h.Pairs {
			if p.Final || p.Recovery {
				continue
			}
			all++
			for _, s := range h.Strikes {
				if s.PlannedAt <= p.Call && p.Call < s.PlannedAt+edge {
					before++
				}
				if s.End <= p.Call && p.Call < s.End+edge {
					after++
				}
			}
		}
		return all, before, after, len(h.Strikes) * test.Concurrency * callsPerBurst
	}

	even, evenBefore, _, inBursts := callsOf(nil)
	all, before, after, _ := callsOf(Tuning{plankey.Load: plankey.Bursts})
	if inBursts == 0 || before < inBursts || after < inBursts || evenBefore >= inBursts/2 {
		t.Errorf("%d calls came before the faults and %d after, and %d of an even load; want %d", before, after,
			evenBefore, inBursts)
	}
	if between := all - 2*inBursts; between < even/burstThinning*3/4 || between > even/burstThinning*5/4 {
		t.Errorf("%d calls came between the bursts, and an even load has %d", between, even)
	}
}

func TestBurstsNeedARate(t *testing.T) {
	test := fakeTest(t)
	test.Rate = 0
	test.Tuning = Tuning{plankey.Load: plankey.Bursts}
	if _, err := inBubble(t, test); !errors.Is(err, ErrRefused) {
		t.Errorf("got %v, want a refusal", err)
	}
}
