package diskreport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// diskOf takes the name and the content of each file.
func diskOf(node string, files ...string) diskcopy.Disk {
	c := diskcopy.Collector{Limit: 1 << 20}
	for i := 0; i < len(files); i += 2 {
		_ = c.Add(files[i], strings.NewReader(files[i+1]))
	}
	return c.Disk(node, nil)
}

var input = figure.Input{
	Info:    harness.RunInfo{Runtime: harness.VirtualRuntime, Nodes: []string{"n1", "n2", "n3"}},
	Results: harness.Results{Findings: []harness.Finding{{Key: "k7"}}},
}

var split = diskcopy.Cluster{
	At: 2 * time.Second,
	Disks: []diskcopy.Disk{
		diskOf("n1", "o/k7/meta", "header\x01\x00version-new", "o/k77", "a", "same", "x", "users", "alice-hash"),
		diskOf("n2", "o/k7/meta", "header\x02\x00version-old", "o/k77", "a", "same", "x", "users", "bobby-hash"),
		diskOf("n3", "o/k7/meta", "header\x03\x00version-new", "same", "x", "users", "bobby-hash"),
	},
	Losses: []diskcopy.Loss{{Node: "n3", At: time.Second, Changes: []diskcopy.Change{
		{Path: "o/k77", Kind: diskcopy.LostCreation},
		{Path: "same", Unsynced: 900, Discarded: 600, IsTorn: true, SizeBefore: 601, SizeAfter: 1},
	}}},
}

func TestTheFileOfTheKeyComesFirstWithWhatEachReplicaHas(t *testing.T) {
	const want = `3 of 4 files differed between replicas at 2.000 s.

o/k7/meta (the first 6 B are equal)
  n1  19 B  "version-new"
  n2  19 B  "version-old"
  n3  19 B  "version-new"
o/k77
  n1, n2  1 B
  n3      missing
users
  n1      10 B  "alice-hash"
  n2, n3  10 B  "bobby-hash"

The power loss of n3 at 1.000 s discarded:
  o/k77: its directory entry, so it is gone
  same: 600 of 900 unsynced B, torn, size 601 → 1
`
	if got := Text(input, split, Options{Width: 80}); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestOthersSeeOnlyTheContentOfTheTestsOwnKey(t *testing.T) {
	got := Text(input, split, Options{Width: 80, IsForOthers: true})
	if strings.Contains(got, "hash") || !strings.Contains(got, "version-old") {
		t.Errorf("got\n%s", got)
	}
}

func TestManyHostileFilesFitOnAScreen(t *testing.T) {
	var files []string
	var changes []diskcopy.Change
	for i := range 200 {
		name := fmt.Sprint(strings.Repeat("long/", 40), "\x1b[2J\n", i)
		files = append(files, name, "\x1b]0;title\a")
		changes = append(changes, diskcopy.Change{Path: name, Kind: diskcopy.LostRemoval})
	}
	c := diskcopy.Cluster{Disks: []diskcopy.Disk{diskOf("n1", files...), diskOf("n2")}}
	c.Losses = []diskcopy.Loss{{Node: "n1", Changes: changes}, {Node: "n2", Changes: changes}}

	got := Text(input, c, Options{Width: 80, Lines: ScreenLines})
	if strings.Count(got, "\n") > ScreenLines || strings.Contains(got, "\x1b") || !strings.Contains(got, "more files") {
		t.Errorf("got\n%s", got)
	}
	for line := range strings.Lines(got) {
		if layout.Width(line) > 80 {
			t.Errorf("too wide: %s", line)
		}
	}
}
