package sdk

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func assertionLine(kind, message, fields string) string {
	return fmt.Sprintf(`{"antithesis_assert": {"assert_type": %q, "message": %q, %s}}`+"\n", kind, message, fields)
}

// eventsOf reads a text in parts of some size, and returns each event as "KIND TEXT".
func eventsOf(text string, partSize int) (events []string) {
	r := NewReader(func(e harness.Event) { events = append(events, strings.TrimSpace(string(e.Kind)+" "+e.Text)) })
	for part := range slices.Chunk([]byte(text), partSize) {
		r.Read("n1", part, "")
	}
	r.Finish()
	return events
}

func TestTheReaderReportsTheSameHoweverTheOutputIsSplit(t *testing.T) {
	const lost = "assertions-lost it wrote a message that is incomplete or invalid"
	failed := assertionLine("always", "a", `"condition": false`)
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"Always holds":       {assertionLine("always", "a", `"condition": true`), []string{"assertion-held a"}},
		"Always fails twice": {failed + failed, []string{"assertion-failed a"}},
		"Always is declared": {assertionLine("always", "a", `"condition": false, "hit": false, "must_hit": true`), []string{"assertion-declared a"}},
		"Unreachable":        {assertionLine("reachability", "a", `"condition": false, "hit": true`), []string{"assertion-failed a"}},
		"only declared":      {assertionLine("reachability", "a", `"condition": false, "hit": false, "must_hit": false`), nil},
		"Sometimes": {
			assertionLine("sometimes", "a", `"condition": false`) + assertionLine("sometimes", "a", `"condition": true`),
			[]string{"marker-declared a", "reached a"},
		},
		"other messages":     {`{"antithesis_sdk": {"language": {}}}` + "\n" + `{"my event": [1]}`, nil},
		"several lines":      {strings.ReplaceAll(failed, ", ", ",\n  "), []string{"assertion-failed a"}},
		"a torn end":         {failed[:30], []string{lost}},
		"after a torn line":  {failed[:30] + failed, []string{lost, "assertion-failed a"}},
		"no condition":       {assertionLine("always", "a", `"hit": true`), []string{lost}},
		"an unknown type":    {assertionLine("alwys", "a", `"condition": false`), []string{lost}},
		"a quoted condition": {assertionLine("always", "a", `"condition": "false"`), []string{lost}},
		"a quiet period":     {prefix + "5" + suffix, []string{"quiet-requested"}},
	} {
		for _, size := range []int{1, 7, len(c.text)} {
			if got := eventsOf(c.text, size); !slices.Equal(got, c.want) {
				t.Errorf("%s, in parts of %d bytes: got %q, want %q", name, size, got, c.want)
			}
		}
	}
}

func TestOnlyAnExecutableWithAnSDKAndNoOutputIsCompiledOut(t *testing.T) {
	const module = "github.com/antithesishq/antithesis-sdk-go"
	padding := strings.Repeat("\x00", 1<<20-20) // so that a name crosses the end of the buffer
	for name, c := range map[string]struct {
		file string
		want bool
	}{
		"compiled out": {"\x7fELF" + padding + module, true},
		"enabled":      {"\x7fELF" + module + padding + LocalOutputVariable, false},
		"no SDK":       {"\x7fELF" + padding, false},
		"a script":     {"#!/bin/sh\n# " + module, false},
	} {
		if got, err := IsCompiledOut(strings.NewReader(c.file)); got != c.want || err != nil {
			t.Errorf("%s: got %t and %v", name, got, err)
		}
	}
}
