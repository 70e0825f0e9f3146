package pool

import (
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestWorkerRunsOnlyTheProjectThatItsParentLoaded(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(name, text string) {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("compose.yaml", "services: {db: {image: 'db:$TAG'}}")
	write(".env", "TAG=trusted")
	p, err := plans.Read("compose.yaml")
	if err != nil {
		t.Fatal(err)
	}

	if result := RunInWorker(t.Context(), t.TempDir(), Job{Plan: p}); result.Err == nil || result.Err.Error() != "db:trusted" {
		t.Errorf("with the same project, the worker reported %v", result.Err)
	}

	write(".env", "TAG=edited")
	const want = "the Compose project compose.yaml has changed since this command loaded it: .env is different\n  do     run the command again"
	if result := RunInWorker(t.Context(), t.TempDir(), Job{Plan: p}); result.Err == nil || !strings.HasPrefix(result.Err.Error(), want) {
		t.Errorf("with an edited project, the worker reported %v, want %s", result.Err, want)
	}
}
