package history

import (
	"bytes"
	"testing"
)

func TestOnlyLinesWithoutEffectsGetThemFromTheName(t *testing.T) {
	for line, want := range map[string]Effects{
		`{"fault":"wipe:all","state":"healed"}`:                           {Restarts: true, ErasesDisks: true},
		`{"fault":"unplug:one:@wal.go:8","state":"injected"}`:             {Restarts: true, LosesUnsynced: true},
		`{"fault":"pause:leader:patroni","state":"healed"}`:               {Pauses: true, Process: "patroni"},
		`{"fault":"wipe:all","state":"skipped"}`:                          {},
		`{"fault":"wipe-cache","state":"healed"}`:                         {},
		`{"fault":"wipe:all","state":"healed","effects":{}}`:              {},
		`{"fault":"wipe:all","state":"healed","effects":{"pauses":true}}`: {Pauses: true},
	} {
		strikes, err := ReadStrikes([]byte(line+"\n"), "faults.jsonl")
		if err != nil || len(strikes) != 1 || strikes[0].Effects != want {
			t.Errorf("%s is read as %+v, %v", line, strikes, err)
		}
	}
}

func TestAFaultWithoutEffectsIsNotTakenForAnOldRecord(t *testing.T) {
	var file bytes.Buffer
	if err := NewFaultRecorder(&file).Record(Strike{Fault: "wipe:cache", State: Healed}); err != nil {
		t.Fatal(err)
	}
	if strikes, err := ReadStrikes(file.Bytes(), "faults.jsonl"); err != nil || strikes[0].Effects != (Effects{}) {
		t.Errorf("%s is read as %+v, %v", &file, strikes, err)
	}
}
