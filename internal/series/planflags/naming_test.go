package planflags

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

func TestSettingsAreNamedAsInAPlan(t *testing.T) {
	naming := Naming{Typed: map[string]bool{"nodes": true}}
	for want, setting := range map[string]remedy.Setting{
		"runtime: native":                remedy.Set("runtime", "native"),
		`"time_limit"`:                   remedy.Set("time-limit"),
		"no_contract: true":              remedy.Set("no-contract"),
		"tuning: tolerate=inotify_init1": remedy.Set("tuning", "tolerate=inotify_init1"),
		"formed: 'echo ''a: b'' --port'": remedy.Set("formed", "echo 'a: b' --port"),
		"--nodes 3":                      remedy.Set("nodes", "3"),

		"calls: {read: 'GET /{key}', write: 'PUT /{key}?v=1'}": remedy.Set("call", "read=GET /{key}", "write=PUT /{key}?v=1"),
	} {
		if got := naming.Name(setting); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if _, err := plans.Parse([]byte(want), "advice"); err != nil && strings.Contains(want, ": ") {
			t.Error(err)
		}
	}
}
