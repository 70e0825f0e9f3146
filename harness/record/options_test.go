package record

import (
	"maps"
	"strings"
	"testing"
)

func TestOptionsSurviveTheFullName(t *testing.T) {
	for _, value := range []string{"", "100", "ANY 1 (n2,n3)", ",", ",a,,b,", "a=b,c=d", "x@1/y.yaml", `it's "\`, "ü"} {
		options := Options{"first": value, "raft.last": value}
		full := options.After("db/sync@1.2")
		name, _ := SplitOptions(full)
		if got := OptionsIn(full); name != "db/sync@1.2" || !maps.Equal(got, options) {
			t.Errorf("%s is %s with %q, want %q", full, name, got, options)
		}
	}
	if got := OptionsIn("raft/reads=leader"); got != nil {
		t.Errorf("a setting has the options %q", got)
	}
}

func TestInvalidOptionsAreRefused(t *testing.T) {
	for pair, want := range map[string]string{
		"fsync":                          "expected NAME=VALUE",
		"--fsync=off":                    "without leading dashes",
		"=off":                           "invalid option name",
		"a b=1":                          "invalid option name",
		"a=1\nport 1":                    "one line",
		"a=" + strings.Repeat("x", 1001): "too long",
	} {
		if _, err := ParseOptions([]string{pair}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", pair, err, want)
		}
	}
}
