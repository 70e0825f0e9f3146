package plans_test

import (
	"strings"
	"testing"
)

func TestOnlyHarmlessVariablesOfABuiltInTargetNeedNoTrust(t *testing.T) {
	for env, want := range map[string]string{
		"{TZ: Europe/Berlin, GOGC: 50, GODEBUG: 'a=1,b=2', ETCD_LOG_LEVEL: debug}": "",
		"[GOMAXPROCS]":                       "",
		"{TZ: UTC, LD_PRELOAD: /data/a.so}":  "env: LD_PRELOAD=/data/a.so",
		"[PATH, BASH_ENV=a]":                 "env: BASH_ENV=a PATH",
		"[JAVA_TOOL_OPTIONS=a, ERL_FLAGS=b]": "env: ERL_FLAGS=b JAVA_TOOL_OPTIONS=a",
		"[PATRONI_CONFIGURATION=a, tz=b]":    "env: PATRONI_CONFIGURATION=a tz=b",
		"[ZK_SERVER_HEAP=1m -javaagent:a]":   "env: 'ZK_SERVER_HEAP=1m -javaagent:a'",
	} {
		p := parsed(t, "target: etcd\nenv: "+env+"\n")
		if got := strings.Join(p.Commands(), "\n"); got != want || p.NeedsTrust() != (want != "") {
			t.Errorf("%s needs trust for %q, want %q", env, got, want)
		}
	}
}
