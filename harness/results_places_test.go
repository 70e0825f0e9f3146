package harness

import (
	"strings"
	"testing"
	"time"
)

func TestPlacesThatARunReached(t *testing.T) {
	test := fakeTest(t)
	test.Target = eventful{after: time.Second, events: []Event{{Kind: Reached, Text: "b"}, {Kind: Reached, Text: "a"}, {Kind: Reached, Text: "b"}}}
	res, err := inBubble(t, test)
	if err != nil || strings.Join(res.Reached, " ") != "a b" {
		t.Fatalf("reached %q, error %v", res.Reached, err)
	}
	places := Places{}
	places.Add(res)
	places.Add(Results{Reached: []string{"a"}})
	if text := places.Text(3); text != "coverage markers reached: b in 1 of 3 runs, a in 2 of 3 runs" {
		t.Error(text)
	}
	if text := (Places{}).Text(3); text != "" {
		t.Errorf("without any place: %q", text)
	}
}
