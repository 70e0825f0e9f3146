package plans

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/nemesis"
)

func TestAnErrorInAScheduleAdvisesNoList(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("typo.yaml", []byte("- {at: 1s, for: 1s, falt: kill}"), 0o644); err != nil {
		t.Fatal(err)
	}
	err := Parts{Faults: nemesis.All()}.addFaults(Plan{ScheduleFile: "typo.yaml"}, new(harness.Test))
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), `"falt"`) || strings.Contains(err.Error(), " list ") {
		t.Errorf("got %v", err)
	}
}
