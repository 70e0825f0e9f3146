package survey

import (
	"slices"
	"testing"
)

const outside = "/tmp/f"

// with returns a survey that lists one file.
func with(f File) Result {
	f.Path = outside
	f.HasData = true
	return Result{Files: []File{f}}
}

func TestWhichFilesAreSuspects(t *testing.T) {
	written := with(File{Written: true})
	empty := Result{Files: []File{{Path: outside, Written: true}}}
	unchanged := with(File{})
	writtenBesideTheDisk := Result{Files: written.Files, DiskWritten: true}

	for name, c := range map[string]struct {
		role      []Node
		isSuspect bool
	}{
		"only memory":                          {[]Node{{Restarted: true}}, false},
		"memory and a pid file":                {[]Node{{End: written, Restarted: true}}, false},
		"a file that is written late":          {[]Node{{End: written}}, true},
		"a file that is written once":          {[]Node{{Load: written, End: unchanged, Restarted: true}}, true},
		"a file on the second node":            {[]Node{{}, {Load: written, End: written}}, true},
		"a lock file":                          {[]Node{{Load: empty, End: empty}}, false},
		"a file that was being rewritten":      {[]Node{{Load: empty, End: written, Restarted: true}}, true},
		"a disk and a file":                    {[]Node{{Load: writtenBesideTheDisk, End: written}}, true},
		"a disk and a cache of code":           {[]Node{{Load: writtenBesideTheDisk, End: unchanged}}, false},
		"a cache, and a peer that uses a disk": {[]Node{{Load: written, End: unchanged}, {Load: Result{DiskWritten: true}}}, false},
		"a cache, and a disk that grows later": {[]Node{{Load: written, End: Result{DiskBytes: 100}, Restarted: true}}, false},
	} {
		if got := SuspectsOf(c.role).Paths; slices.Equal(got, []string{outside}) != c.isSuspect {
			t.Errorf("%s: the suspects are %q", name, got)
		}
	}
}

func TestATrialDecidesWhichSuspectsHoldState(t *testing.T) {
	for name, c := range map[string]struct {
		trial                      Result
		withIdleDisk, withBusyDisk bool
	}{
		"read":            {with(File{Access: Read}), true, true},
		"unread":          {with(File{Access: Unread}), false, false},
		"no access times": {with(File{Access: Unknown}), true, false},
		"replaced":        {with(File{Access: Read, Identity: Identity{Born: 1}}), true, false},
		"a failed trial":  {Result{}, true, false},
	} {
		for isBusy, want := range map[bool]bool{false: c.withIdleDisk, true: c.withBusyDisk} {
			n := Node{Load: with(File{Written: true}), End: with(File{Written: true})}
			n.Load.DiskWritten = isBusy
			if got := SuspectsOf([]Node{n}).State(c.trial); slices.Equal(got, []string{outside}) != want {
				t.Errorf("%s, the disk is busy: %t: the state is in %q", name, isBusy, got)
			}
		}
	}
}

func TestASharedFileMayBeTheStateOfAnotherNode(t *testing.T) {
	shared := File{Path: "/shared/wal", Written: true, HasData: true, IsShared: true}
	cache := File{Path: outside, Written: true, HasData: true} // on which no trial decides
	for name, c := range map[string]struct {
		usesOwnDisk bool
		access      Access
		want        []string
	}{
		"unread, but the only data": {false, Unread, []string{shared.Path}},
		"read, beside a disk":       {true, Read, []string{shared.Path}},
		"a log beside a disk":       {true, Unread, nil},
	} {
		written := Result{Files: []File{shared, cache}, DiskWritten: c.usesOwnDisk}
		trial := Result{Files: []File{{Path: shared.Path, Access: c.access}}}
		if got := SuspectsOf([]Node{{Load: written, End: written}}).State(trial); !slices.Equal(got, c.want) {
			t.Errorf("%s: the state is in %q", name, got)
		}
	}
}
