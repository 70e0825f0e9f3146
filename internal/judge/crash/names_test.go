package crash

import (
	"strings"
	"testing"
)

func TestPatterns(t *testing.T) {
	for descriptions, want := range map[string]string{
		"no lease for ann|no lease for bob|the log is empty|no lease for eve":                            "no lease for NAME",
		"user ann has no role a, in f|user bob has no role b, in f|user eve has no role c, in f":         "user NAME has no role NAME, in f",
		"the log is empty|the log is corrupt":                                                            "",
		"the log is empty|the log is empty|the log is corrupt|the log is locked|the log is gone":         "",
		"the log is empty, in open|the log is empty, in cut|the log is empty, in sync":                   "",
		"worker died of SIGSEGV|worker died of SIGBUS|worker died of SIGILL":                             "",
		"KeyError: no such entry|TypeError: no such entry|OSError: no such entry":                        "",
		"it cannot open it: bad header|it cannot open it: no space|it cannot open it: permission denied": "",
	} {
		all := strings.Split(descriptions, "|")
		if got := Patterns(all)[all[len(all)-1]]; got != want {
			t.Errorf("%q: got %q, want %q", all, got, want)
		}
	}
}

func TestANameMatchesOneWord(t *testing.T) {
	for text, want := range map[string]bool{"'no lease for a@b.org'": true, "'no lease for the leader'": false, "'no lock for ann'": false} {
		if Matches("'no lease for NAME'", text) != want {
			t.Errorf("%s: want %t", text, want)
		}
	}
}
