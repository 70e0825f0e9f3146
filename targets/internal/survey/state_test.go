package survey

import (
	"slices"
	"testing"
)

func TestStateOutside(t *testing.T) {
	file := func(size int64, access Access) []File {
		return []File{{Path: "/tmp/f", Identity: Identity{Inode: 1}, Size: size, Access: access}}
	}
	replaced := []File{{Path: "/tmp/f", Identity: Identity{Inode: 1, Born: 2}, Size: 20, Access: Unread}}
	idle := func(before, after []File) Node {
		return Node{Load: Result{Files: before}, End: Result{Files: after, DiskWritten: true}, Restarted: true}
	}
	busy := func(before, after []File) Node {
		return Node{Load: Result{Files: before, DiskWritten: true}, End: Result{Files: after}, Restarted: true}
	}
	neverRestarted := Node{Load: Result{Files: file(10, Unread)}}

	for name, c := range map[string]struct {
		role    []Node
		isState bool // of the first node
	}{
		"only memory":                           {[]Node{idle(nil, nil)}, false},
		"memory and a pid file":                 {[]Node{idle(nil, file(2, Read))}, false},
		"memory and a log":                      {[]Node{idle(file(10, Unread), file(20, Unread))}, false},
		"a journal":                             {[]Node{idle(file(10, Unread), file(20, Read))}, true},
		"a database that is read all the time":  {[]Node{idle(file(10, Read), file(10, Read))}, true},
		"a snapshot that is replaced":           {[]Node{idle(file(10, Unread), replaced)}, true},
		"a journal without access times":        {[]Node{idle(file(10, Unknown), file(20, Unknown))}, true},
		"a journal, and metadata on the disk":   {[]Node{busy(file(10, Unread), file(20, Read))}, true},
		"a disk and a log":                      {[]Node{busy(file(10, Unread), file(20, Unread))}, false},
		"a disk and a log without access times": {[]Node{busy(file(10, Unknown), file(20, Unknown))}, false},
		"a disk and a scratch file":             {[]Node{busy(file(10, Read), file(20, Read))}, false},
		"a disk and a cache of code":            {[]Node{busy(file(10, Unread), file(10, Read))}, false},
		"a disk and a file that is replaced":    {[]Node{busy(file(10, Unread), replaced)}, false},
		"a file and no restart":                 {[]Node{neverRestarted}, true},
		"a log that a peer does not read":       {[]Node{neverRestarted, idle(file(10, Unread), file(20, Unread))}, false},
		"a log, and a peer that uses its disk":  {[]Node{neverRestarted, {Load: Result{DiskWritten: true}}}, false},
		"a disk that is written late": {
			[]Node{{Load: Result{Files: file(10, Unknown)}, End: Result{DiskBytes: 100}, Restarted: true}}, false,
		},
	} {
		if got := StateOutside(c.role)[0]; slices.Equal(got, []string{"/tmp/f"}) != c.isState {
			t.Errorf("%s: the state is in %q", name, got)
		}
	}
}
