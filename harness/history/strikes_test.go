package history

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestStrikesAreReadAsTheyWereLast(t *testing.T) {
	one := Strike{ID: 1, Fault: "partition:majority", State: Injected, Nodes: []string{"n1"}, Sides: [][]string{{"n1"}, {"n2", "n3"}}, Began: 4, Start: 5}
	two := Strike{ID: 0, Lane: 1, Fault: "kill:one", State: Broken, Error: "no \"such\" process\n", Seed: 1<<64 - 1}
	healed := one
	healed.State, healed.End, healed.TookEffect, healed.Evidence = Healed, 9, true, "31.2 kB held"
	d := &disk{}
	r := NewFaultRecorder(d)
	for i, s := range []Strike{one, two, healed} {
		if err := r.Record(s); err != nil {
			t.Fatal(err)
		}
		if d.writes != i+1 || strings.Count(d.text(), "\n") != i+1 {
			t.Fatalf("strike %d waits in a buffer", i)
		}
	}
	read := func(text string) []Strike {
		t.Helper()
		strikes, err := ReadStrikes([]byte(text), "faults.jsonl")
		if err != nil {
			t.Fatal(err)
		}
		return strikes
	}
	if diff := cmp.Diff([]Strike{two, healed}, read(d.text())); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]Strike{two, one}, read(d.text()[:len(d.text())-3])); diff != "" {
		t.Error("torn: " + diff)
	}
	if got := read(""); len(got) != 0 {
		t.Errorf("an empty file holds %v", got)
	}
}

func TestFaultRecorderOnAFullDisk(t *testing.T) {
	d := &disk{full: 20}
	r := NewFaultRecorder(d)
	for range 2 {
		if err := r.Record(Strike{State: Planned}); err == nil || !errors.Is(r.Err(), err) {
			t.Error("a full disk went unnoticed")
		}
	}
	if d.writes != 1 {
		t.Error("wrote on behind a torn line")
	}
	if err := NewFaultRecorder(failing{}).Record(Strike{}); !errors.Is(err, os.ErrClosed) {
		t.Error(err)
	}
}

func TestBlankLinesBetweenStrikes(t *testing.T) {
	got, err := ReadStrikes([]byte("\n{\"id\":1}\n \n{\"id\":2}\n\n"), "f")
	if err != nil || len(got) != 2 {
		t.Errorf("%v, %v", got, err)
	}
}

func TestStrikesThatAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"{}\nhello\n":                  "f:2:1: invalid character 'h' looking for beginning of value",
		"{\"id\":1,\n":                 "f:1:9: unexpected end of JSON input",
		"{\"id\":1,\"state\":\"x\"}\n": `f:1:1: unknown fault state "x"`,
	} {
		_, err := ReadStrikes([]byte(text), "f")
		if err == nil {
			t.Errorf("%q was taken", text)
		} else if err.Error() != want {
			t.Errorf("%q\n got %s\nwant %s", text, err, want)
		}
	}
}
