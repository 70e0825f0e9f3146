package harness

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestAServerIsNotAccusedOfADiskThatWasTooSmall(t *testing.T) {
	full := Event{Kind: DiskFull, Node: "n2", Text: "/data, which holds 1 GB"}
	crash := Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 2", Log: goPanic}
	noSpace := Event{Kind: NodeCrashed, Node: "n2", Text: "exit status 1", Log: "fallocate wal: No space left on device"}
	race := Event{Kind: NodeLogged, Node: "n2", Log: dataRace}
	const described = "the disk of n2 ran out of space at 4.000 s"
	for name, c := range map[string]struct {
		events []Event
		fills  bool // a fault has filled the disk of n2
		want   Validity
		reason string
		noted  bool
	}{
		"it crashes":               {[]Event{crash, full}, false, Unknown, described + " (/data, which holds 1 GB)", true},
		"only its log shows it":    {[]Event{noSpace}, false, Unknown, described, true},
		"it keeps serving":         {[]Event{full}, false, Valid, "", true},
		"it has a data race":       {[]Event{full, race}, false, Invalid, "DATA RACE", true},
		"another node crashes":     {[]Event{full, {Kind: NodeCrashed, Node: "n1"}}, false, Invalid, "n1 crashed", true},
		"a fault filled that disk": {[]Event{noSpace}, true, Valid, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			test := fakeTest(t)
			test.Target = eventful{after: 4 * time.Second, events: c.events}
			test.Nemesis = lane(fakeFault{node: "n2", mayEnd: c.fills})
			res, err := inBubble(t, test)
			if err != nil || res.Verdict != c.want || !strings.Contains(res.Reason, c.reason) {
				t.Fatalf("%s: %s, error %v", res.Verdict, res.Reason, err)
			}
			if noted := slices.ContainsFunc(res.Notes, func(n string) bool { return strings.HasPrefix(n, described) }); noted != c.noted {
				t.Errorf("notes: %q", res.Notes)
			}
		})
	}
}

func TestASystemWithAFullDiskNeedNotRecover(t *testing.T) {
	dead := func(ctx context.Context, _ string, n int) (Result, error) {
		if n > 1000 {
			return Result{}, ErrNotApplied
		}
		return okAfter(ctx, 5*time.Millisecond)
	}
	test := fakeTest(t)
	test.Target = eventful{fakeTarget{answer: dead, settle: context.DeadlineExceeded, settles: 12 * time.Second},
		time.Second, []Event{{Kind: DiskFull, Node: "n2", Text: "/data"}}}
	if res, err := inBubble(t, test); err != nil || res.Verdict != Unknown || !strings.Contains(res.Reason, "the disk of n2 ran out of space") {
		t.Errorf("%s: %s, error %v", res.Verdict, res.Reason, err)
	}
}
