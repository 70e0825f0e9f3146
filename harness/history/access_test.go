package history

import (
	"encoding/json"
	"maps"
	"testing"
)

func TestADeclarationOverridesTheName(t *testing.T) {
	h := History{Pairs: []Pair{{F: "read"}, {F: "get"}, {F: "peek"}, {F: "dequeue"}}}
	declared := h.WithAccesses(Accesses{"read": Writes, "peek": Reads})
	for i, want := range [][2]Access{{Reads, Writes}, {Reads, Writes}, {Writes, Reads}, {Takes, Takes}} {
		if got := [2]Access{h.Pairs[i].Access(), declared.Pairs[i].Access()}; got != want {
			t.Errorf("%s has the accesses %v without and with the declaration, want %v", h.Pairs[i].F, got, want)
		}
	}
}

func TestAccessesAreStoredAsWords(t *testing.T) {
	const stored = `{"a":"reads","b":"writes","c":"takes","d":"transacts"}`
	want := Accesses{"a": Reads, "b": Writes, "c": Takes, "d": Transacts}
	if text, err := json.Marshal(want); err != nil || string(text) != stored {
		t.Errorf("written as %s (%v)", text, err)
	}
	var got Accesses
	if err := json.Unmarshal([]byte(stored), &got); err != nil || !maps.Equal(got, want) {
		t.Errorf("read as %v (%v)", got, err)
	}
	if err := json.Unmarshal([]byte(`{"a":"looks"}`), &got); err == nil {
		t.Error("an unknown access was accepted")
	}
}
