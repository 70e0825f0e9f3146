package lease

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

// script makes a history of one lock. Times are in milliseconds, a call takes 10, and a lease lasts 1000.
type script struct{ history.History }

func (s *script) call(at, process int, f string, outcome history.Type, output any) {
	call := time.Duration(at) * time.Millisecond
	s.Pairs = append(s.Pairs, history.Pair{Index: s.Lines, End: s.Lines + 1, Process: process, F: f, Key: "k", Input: int64(1000),
		Output: output, Outcome: outcome, Call: call, Return: call + 10*time.Millisecond})
	s.Lines += 2
}

func (s *script) grant(at, process int, token int64) { s.call(at, process, Acquire, history.OK, token) }
func (s *script) refuse(at int)                      { s.call(at, 9, Acquire, history.OK, false) }

func (s *script) renew(at int, outcome history.Type) { s.call(at, 1, Renew, outcome, nil) }

func TestVerdicts(t *testing.T) {
	// In each, process 1 has got the lock at 2000 with the token 2.
	for name, c := range map[string]struct {
		then func(*script)
		want string
	}{
		"granted after the lease":                   {func(s *script) { s.grant(3000, 2, 3) }, ""},
		"granted within the lease":                  {func(s *script) { s.grant(2900, 2, 3) }, linearizable.SplitLock},
		"granted after a release":                   {func(s *script) { s.call(2100, 1, Release, history.OK, nil); s.grant(2200, 2, 3) }, ""},
		"granted after a release without an answer": {func(s *script) { s.call(2100, 1, Release, history.Info, nil); s.grant(2200, 2, 3) }, ""},
		"released by another":                       {func(s *script) { s.call(2100, 3, Release, history.OK, nil); s.grant(2200, 2, 3) }, linearizable.SplitLock},
		"granted within a renewed lease":            {func(s *script) { s.renew(2900, history.OK); s.grant(3500, 2, 3) }, linearizable.SplitLock},
		"granted after a renewed lease":             {func(s *script) { s.renew(2900, history.OK); s.grant(3900, 2, 3) }, ""},
		"granted after a renewal without an answer": {func(s *script) { s.renew(2900, history.Info); s.grant(3500, 2, 3) }, ""},
		"renewed after another has got it":          {func(s *script) { s.grant(3100, 2, 3); s.renew(3200, history.OK) }, linearizable.SplitLock},
		"renewed late, but before anybody took it":  {func(s *script) { s.renew(3500, history.OK); s.grant(4500, 2, 3) }, ""},
		"refused while it may have been renewed":    {func(s *script) { s.refuse(3000); s.renew(9000, history.Info); s.refuse(11000) }, ""},
		"the same token again":                      {func(s *script) { s.grant(3000, 2, 2) }, linearizable.TokenNotIncreasing},
		"refused for ever":                          {func(s *script) { s.refuse(3000); s.refuse(11000) }, StuckLock},
		"refused while another may have got it":     {func(s *script) { s.refuse(3000); s.call(9000, 2, Acquire, history.Info, nil); s.refuse(11000) }, ""},
		"refused during a fault": {func(s *script) {
			s.refuse(3000)
			s.refuse(11000)
			s.Strikes = []history.Strike{{State: history.Healed, Began: 4 * time.Second, Start: 4 * time.Second, End: 9 * time.Second}}
		}, ""},
	} {
		var s script
		s.grant(0, 0, 1)
		for i := range enough {
			s.refuse(100 + 100*i)
		}
		s.grant(2000, 1, 2)
		c.then(&s)
		v, err := Checker().Check(t.Context(), s.History)
		got := ""
		for _, a := range v.Anomalies {
			got += a.Name
		}
		if err != nil || got != c.want || (v.Validity == consistency.Valid) != (c.want == "") {
			t.Errorf("%s: %v with %q, want %q; %v", name, v.Validity, got, c.want, err)
		}
	}
}

func TestALockThatNobodyElseWantedProvesNothing(t *testing.T) {
	var s script
	for i := range 20 {
		s.grant(2000*i, i, int64(i))
	}
	if v, err := Checker().Check(t.Context(), s.History); err != nil || v.Validity != consistency.Unknown || !v.TooWeak {
		t.Errorf("%v, %v", v.Validity, err)
	}
}
