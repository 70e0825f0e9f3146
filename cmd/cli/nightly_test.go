package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// The value of --shard may follow "=" or a space, before or after the plan.
func TestShardFlag(t *testing.T) {
	plan := filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(plan, []byte("targets: [advised]\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{plan, "--shard=3/8"}, {plan, "--shard", "3/8"}, {"--shard", "3/8", plan}} {
		out := store.Folder{Dir: t.TempDir()}
		command := advisedApp().nightlyCommand()
		command.SetArgs(append(args, "--out", out.Dir, "--budget", "1ns"))
		if err := command.ExecuteContext(t.Context()); err != nil {
			t.Fatalf("%q: %v", args, err)
		}

		var night nights.Night
		if err := out.ReadJSON(nightdir.NightFile, &night); err != nil || night.Shard != "3/8" {
			t.Errorf("%q ran shard %q: %v", args, night.Shard, err)
		}
	}
}
