package crash

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestWarningTemplate(t *testing.T) {
	for line, want := range map[string]string{
		`{"level":"warn","ts":"2026-01-01T00:00:01Z","msg":"slow apply of entry 12","took":"1s"}`: "slow apply of entry N",
		`{"severity":"ERROR","message":"disk full","level":3}`:                                    "disk full",
		`{"level":"info","msg":"ERROR is only a word here"}`:                                      "",
		`[7] 2026/01/01 00:00:01.5 [WRN] Stream '$G > orders' on [n2 - abcDEF] can't catch up`:    "Stream … on … can't catch up",
		`[7] 2026/01/01 00:00:01.5 [INF] route closed: ERROR 32`:                                  "",
		`2026-01-01T00:00:01Z [error] <0.1.0> peer n3:7000 is down`:                               "<N> peer N is down",
		`2026-01-01 00:00:01 UTC [41] FATAL:  database "db1" is starting up`:                      "database … is starting up",
		`time=2026-01-01T00:00:01Z level=warn msg="lost the lease" owner=kjhgf`:                   "lost the lease",
		`E0101 00:00:01.000000 7 store.go:88] compaction failed`:                                  "compaction failed",
		`7:M 01 Jan 2026 00:00:01.000 # Background saving error`:                                  "Background saving error",
		`7:M 01 Jan 2026 00:00:01.000 * Ready to accept connections`:                              "",
		"[\x1b[0;93mWRN\x1b[0m] in color":                                                         "in color",
		`panic: index 7 out of range`:                                                             "panic: index N out of range",
		`retrying after an error in the request`:                                                  "",
		`NO_ERROR_COUNT is 3`:                                                                     "",
		"\xff\xff\xff":                                                                            "",
		strings.Repeat("é", 59) + " €€ WARN late":                                                 "",
	} {
		if got := WarningTemplate(line); got != want {
			t.Errorf("%s\nhas the template %q, want %q", line, got, want)
		}
	}
}

func TestAppendListsEachTemplateOnceAndIsBounded(t *testing.T) {
	log := "WARN second 1\nWARN first\nINFO " + strings.Repeat("x", maxLine-5) + "WARN within a line\nWARN second 2\nWARN last"
	if got, want := AppendWarnings([]string{"first"}, strings.NewReader(log)), []string{"first", "second N", "last"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	var flood strings.Builder
	for i := range 26 * 26 {
		fmt.Fprintf(&flood, "WARN client %c%c left\n", 'a'+i/26, 'a'+i%26)
	}
	if got := AppendWarnings(nil, strings.NewReader(flood.String())); len(got) != maxTemplates {
		t.Errorf("got %d templates, want %d", len(got), maxTemplates)
	}
}
