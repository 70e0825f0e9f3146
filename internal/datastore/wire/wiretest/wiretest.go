// Package wiretest tests labelers against conversations, and against damaged copies of them.
package wiretest

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

// Write is one write of a conversation, with its expected label as [Format] returns it.
type Write struct {
	FromDialer bool
	Data       string
	Want       string
}

// Dialer returns a write of the node that opened the connection.
func Dialer(data, want string) Write { return Write{FromDialer: true, Data: data, Want: want} }

// Acceptor returns a write of the node that accepted the connection.
func Acceptor(data, want string) Write { return Write{Data: data, Want: want} }

// Format returns a text such as "heartbeat, term 4: commit 7 [leader]".
func Format(label harness.MessageLabel) string {
	text := label.Kind
	if label.Term > 0 {
		text += fmt.Sprint(", term ", label.Term)
	}
	if label.Detail != "" {
		text += ": " + label.Detail
	}
	if label.FromLeader {
		text += " [leader]"
	}
	if label.Plumbing {
		text += " [plumbing]"
	}
	return text
}

// Check compares the labels of a conversation. It then checks that the last label does not depend on how the earlier writes are split, and
// that truncated and corrupted copies cause no panic.
func Check(t *testing.T, newLabeler func() harness.MessageLabeler, writes ...Write) {
	t.Helper()
	labeler := newLabeler()
	for i, w := range writes {
		if got := Format(labeler(w.FromDialer, []byte(w.Data))); got != w.Want {
			t.Errorf("write %d (%.40q):\n got %q\nwant %q", i, w.Data, got, w.Want)
		}
	}

	const (
		splittings  = 20
		corruptions = 300
	)
	last := writes[len(writes)-1]
	for seed := range uint64(splittings) {
		rng := rand.New(rand.NewPCG(seed, 0))
		labeler := newLabeler()
		for _, w := range writes[:len(writes)-1] {
			writeInPieces(rng, labeler, w.FromDialer, []byte(w.Data))
		}
		if got := Format(labeler(last.FromDialer, []byte(last.Data))); got != last.Want {
			t.Fatalf("the last write, after splitting with seed %d:\n got %q\nwant %q", seed, got, last.Want)
		}
	}

	for seed := range uint64(corruptions) {
		rng := rand.New(rand.NewPCG(seed, 1))
		labeler := newLabeler()
		for _, w := range writes {
			data := []byte(w.Data)
			if rng.IntN(len(writes)) == 0 {
				data = corrupt(rng, data)
			}
			writeInPieces(rng, labeler, w.FromDialer, data)
		}
	}
}

// writeInPieces overwrites each piece after its call, as the reader of a record does.
func writeInPieces(rng *rand.Rand, labeler harness.MessageLabeler, fromDialer bool, data []byte) {
	longest := 1 + rng.IntN(len(data)+1)
	for len(data) > 0 {
		size := min(len(data), 1+rng.IntN(longest))
		labeler(fromDialer, data[:size:size])
		clear(data[:size])
		data = data[size:]
	}
}

func corrupt(rng *rand.Rand, data []byte) []byte {
	if len(data) == 0 {
		return data
	}
	at := rng.IntN(len(data))
	switch rng.IntN(4) {
	case 0:
		return data[:at]
	case 1:
		return slices.Delete(data, at, at+1)
	case 2:
		copy(data[at:], bytes.Repeat([]byte{0xff}, 1+rng.IntN(8))) // a huge length
	default:
		data[at] = byte(rng.Uint32())
	}
	return data
}

// CheckMemory checks that a labeler keeps little of a conversation whose last write is repeated for megabytes.
func CheckMemory(t *testing.T, newLabeler func() harness.MessageLabeler, writes ...Write) {
	t.Helper()
	const (
		total   = 8 << 20
		maxKept = 2 << 20
	)
	last := writes[len(writes)-1]
	repeated := bytes.Repeat([]byte(last.Data), 1+(32<<10)/len(last.Data))

	before := liveBytes()
	labeler := newLabeler()
	for _, w := range writes {
		labeler(w.FromDialer, []byte(w.Data))
	}
	for range total / len(repeated) {
		labeler(last.FromDialer, repeated)
	}
	if kept := liveBytes() - before; kept > maxKept {
		t.Errorf("the labeler keeps %d of %d bytes after %.40q", kept, total, last.Data)
	}
	runtime.KeepAlive(labeler)
}

func liveBytes() int64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
