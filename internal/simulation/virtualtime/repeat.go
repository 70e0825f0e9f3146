package virtualtime

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// A supervisor cannot trap everything: generated code may read the processor's cycle counter, for example. So a supervised run is
// believed to be deterministic only as long as repeats agree with it.

// supervisedRecord is what the supervised nodes of a pass have reported.
type supervisedRecord struct {
	calls map[string][]byte // see replay.CallsFile; by node
	used  []string
}

// takeSupervisedRecord moves the record out of the directory of a run.
func takeSupervisedRecord(folder store.Folder) supervisedRecord {
	r := supervisedRecord{calls: map[string][]byte{}}
	nodes, _ := os.ReadDir(folder.Path(store.NodesDir))
	for _, node := range nodes {
		take := func(name string) []byte {
			path := filepath.Join(folder.Path(store.NodesDir), node.Name(), name)
			text, _ := os.ReadFile(path) // only a supervised node has the file
			_ = os.Remove(path)
			return text
		}
		r.calls[node.Name()] = take(replay.CallsFile)
		r.used = append(r.used, strings.FieldsFunc(string(take(replay.UsedFile)), func(r rune) bool { return r == 0 })...)
	}
	return r
}

// saveDependencies records what a replay needs of the host.
func (l launcher) saveDependencies(p pass) error {
	if !l.test.Servers.AreSupervised() {
		return nil
	}
	secrets := l.secrets()
	isSecret := func(path string) bool { return secrets.RedactLog(path) != path }
	return l.folder.WriteJSON(depends.File, depends.Of(slices.DeleteFunc(p.used, isSecret)))
}

// needsRepeat reports whether to check that a run is deterministic.
func (l launcher) needsRepeat(ctx context.Context, p pass, verdict harness.Validity) bool {
	isComplete := p.inexact == nil && p.failure == nil && ctx.Err() == nil
	return l.test.Servers.AreSupervised() && isComplete && (verdict == harness.Invalid || replay.RepeatsAlways(ctx))
}

// repeat simulates a run again, and records in its info whether the two agree.
func (l launcher) repeat(ctx context.Context, first *pass) error {
	dir, err := os.MkdirTemp("", "capsize-replay-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if l.test.Watch != nil {
		l.test.Watch(harness.Status{Run: l.folder.ID(), Phase: harness.PhaseCheck, PhaseDetail: "repeating the run, to confirm that it is deterministic"})
	}
	again := l
	again.folder = store.Folder{Dir: dir}
	again.failFast = l.test.FailFast
	second := again.recordPass(ctx)
	if ctx.Err() != nil {
		return nil
	}
	if err := cmp.Or(second.failure, second.unreadable); err != nil {
		return l.secrets().Error(fmt.Errorf("cannot repeat the run: %w", err))
	}

	first.Info.Repeated = true
	first.Info.Divergence = firstDivergence(first.calls, second.calls, first.Info.Origin)
	one, oneErr := os.ReadFile(l.folder.Path(store.HistoryFile))
	other, otherErr := os.ReadFile(again.folder.Path(store.HistoryFile))
	if first.Info.Divergence == "" && oneErr == nil && otherErr == nil && !bytes.Equal(one, other) {
		first.Info.Divergence = "the histories differed, although the supervised programs made the same system calls"
	}
	return nil
}

// firstDivergence describes the earliest call in which two records differ, or returns "".
func firstDivergence(one, other map[string][]byte, origin time.Time) (description string) {
	earliest := int64(-1)
	for _, node := range slices.Sorted(maps.Keys(one)) {
		a, b := one[node], other[node]
		if bytes.Equal(a, b) {
			continue
		}
		common := 0
		for common < min(len(a), len(b)) && a[common] == b[common] {
			common++
		}
		lineStart := bytes.LastIndexByte(a[:common], '\n') + 1

		original, repeated := parseCall(a[lineStart:]), parseCall(b[lineStart:])
		if at := min(original.at, repeated.at); earliest < 0 || at < earliest {
			earliest = at
			description = fmt.Sprintf("the first system call that differed was on %s %s: %s", node, when(at, origin), original.against(repeated))
		}
	}
	return description
}

// call is a line of a replay.CallsFile.
type call struct {
	at          int64
	description string
}

// parseCall parses the first line of a text, which may be empty.
func parseCall(text []byte) call {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	number, rest, _ := strings.Cut(string(line), " ")
	at, err := strconv.ParseInt(number, 10, 64)
	hash := strings.LastIndex(rest, " #")
	if err != nil || hash < 0 {
		return call{at: 1<<63 - 1, description: "no further call"}
	}
	return call{at, rest[:hash]}
}

func (c call) against(repeated call) string {
	switch {
	case c.description != repeated.description:
		return c.description + " became " + repeated.description
	case c.at != repeated.at:
		return c.description + " came at another time"
	}
	return c.description + " had other arguments or data"
}

func when(at int64, origin time.Time) string {
	if since := time.Duration(at - origin.UnixNano()); !origin.IsZero() && since >= 0 {
		return "at " + prose.At(since)
	}
	return "before the load"
}
