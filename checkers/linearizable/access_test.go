package linearizable

import (
	"maps"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
)

func TestAccessesFollowTheDeclarations(t *testing.T) {
	d := Datatype[int]{Ops: []Op{
		{F: "read", Phrase: consistency.Phrase{Text: "stored", IfEmpty: "stored nothing"}},
		{F: "peek", Aliases: []string{"top"}, ReadOnly: true},
		{F: "pop", Takes: true},
		{F: "shift", Kind: Dequeue},
	}}
	want := history.Accesses{"read": history.Writes, "peek": history.Reads, "top": history.Reads, "pop": history.Takes, "shift": history.Takes}
	if got := consistency.AccessesOf(d.Checker(consistency.Budget{})); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestMisleadingNamesAreNotTrusted(t *testing.T) {
	d := Datatype[int]{Ops: []Op{{F: "read", Kind: Write}, {F: "write", Kind: Read, ReadOnly: true}}}
	if d.Model().Common {
		t.Error("the values of a file would be interpreted by the names of its operations")
	}
	var op Operation
	d.spec().fill(&op, 0, &history.Pair{F: "read", Input: int64(7), Outcome: history.OK})
	if got := op.verb(); got != "wrote 7" {
		t.Errorf("the write is described as %q", got)
	}
}
