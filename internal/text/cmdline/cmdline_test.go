package cmdline

import (
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestFlagsGoBeforeTheServersCommand(t *testing.T) {
	run := Command{Subcommand: "run", Args: []string{"kv"}, Server: []string{"./kv", "--seed", "7"}}.With("seed", 7)

	const want = "capsize run kv --allow-command --runs 1000 -- ./kv --seed 7"
	if got := run.Without("seed").Allowing(true).Allowing(true).With("runs", 1000).String(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := run.String(); got != "capsize run kv --seed 7 -- ./kv --seed 7" {
		t.Errorf("the original has changed to %s", got)
	}
}

func TestOnlyTheProgramIsRetyped(t *testing.T) {
	for stored, want := range map[string]string{
		"capsize run kv -- sh -c 'capsize run'": "./own run kv -- sh -c 'capsize run'",
		"go test -run X -capsize.seed=1":        "go test -run X -capsize.seed=1",
	} {
		if got := Retype(stored, "./own"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestRandomCommandsSurviveStorage(t *testing.T) {
	texts := []string{"", "a", "a b", "it's", `"`, `\`, "$'x'", "tab\t'\"", "line\n", "\x1b[31m", "\xff", "é", "{a}", "1"}
	rng := rand.New(rand.NewPCG(1, 1))
	text := func() string { return texts[rng.IntN(len(texts))] + texts[rng.IntN(len(texts))] }

	for range 1000 {
		c := New("run", text())
		for range rng.IntN(4) {
			flags := []Flag{{Name: "env", Value: text()}, Switch("fail-fast"), {Name: "retention", Value: "false", IsSwitch: true}}
			c = c.Add(flags[rng.IntN(len(flags))])
		}
		for range rng.IntN(3) {
			c.Server = append(c.Server, text())
		}

		again, ok := Parse(c.String())
		if diff := cmp.Diff(c, again, cmpopts.EquateEmpty()); !ok || diff != "" {
			t.Fatalf("%s (readable: %t)\n%s", c, ok, diff)
		}
	}
}

func TestParseRejectsWhatCapsizeDoesNotWrite(t *testing.T) {
	for _, stored := range []string{
		"", "capsize", "go test ./...", "capsize run raft; rm x", "capsize run $(id)", "capsize run 'open", "capsize $(id) raft",
		"capsize run --seed 1 2", `capsize run $'\q'`, "capsize run raft\nid",
	} {
		if c, ok := Parse(stored); ok {
			t.Errorf("%q was read as %#v", stored, c)
		}
	}
}

func TestMigrateRespellsOnlyTheWordsOfCapsize(t *testing.T) {
	for stored, want := range map[string]string{
		"capsize run raft --duration 2s --runtime virtual": "capsize run raft --fault-duration 2s --runtime simulation",
		"lww --runtime virtual --seed 1":                   "lww --runtime simulation --seed 1",
		"capsize run virtual --workload virtual":           "",
		"capsize run --client './c --duration 1s'":         "",
		"capsize run -- ./s --runtime virtual --duration":  "",
	} {
		if want == "" {
			want = stored
		}
		if got := Migrate(stored); got != want {
			t.Errorf("%s became %s", stored, got)
		}
	}
}
