package faultset

import (
	"slices"
	"testing"
)

func TestAnOfferedLineAcceptsTheRunsThatItIsAbout(t *testing.T) {
	swarm := slices.Repeat([]Set{Of("kill"), Of("pause"), Of("unplug")}, 20)
	for want, c := range map[string]struct{ failed, others []Set }{
		"":                        {[]Set{Of("kill"), Of()}, nil},
		"kill:one and pause":      {[]Set{Of("kill:one", "pause")}, []Set{Of("kill:one", "pause")}},
		"kill":                    {[]Set{Of("kill:one"), Of("kill:all", "pause")}, nil},
		"unplug":                  {slices.Repeat([]Set{Of("unplug", "kill"), Of("unplug")}, 5), swarm},
		"kill or pause or unplug": {[]Set{Of("unplug")}, swarm},
	} {
		got := Needed(c.failed, c.others).Offered()
		failure, read, err := Split(Join("crash (fails under load)", got))
		if got != want || failure != "crash (fails under load)" || err != nil {
			t.Errorf("got %q under %q (%v), want it under %q", failure, got, err, want)
		}
		if slices.ContainsFunc(c.failed, func(s Set) bool { return !read.Holds(s) }) || read.Holds(Of("clock")) != (want == "") {
			t.Errorf("%q is read as %q", got, read)
		}
	}
}

func TestInvalidFaultsAreRefused(t *testing.T) {
	for _, faults := range []string{"kill, unplug", "kill + unplug", "slow:one:200ms", "kill or "} {
		if _, _, err := Split(Join("lost write", faults)); err == nil {
			t.Errorf("%q is not refused", faults)
		}
	}
}

func TestASwarmNeedsOnlyTheFaultsThatItsRunsSingleOut(t *testing.T) {
	once := []Set{Of("kill:one", "pause:one", "unplug:one")}
	if got := NeededUnder("swarm", once, nil).Offered(); got != "" {
		t.Errorf("one run needs %q", got)
	}
	failed, passed := slices.Repeat(once, 10), slices.Repeat([]Set{Of("kill:one", "pause:one")}, 10)
	if got := NeededUnder("swarm", failed, passed).Offered(); got != "unplug:one" {
		t.Errorf("ten runs need %q", got)
	}
}
