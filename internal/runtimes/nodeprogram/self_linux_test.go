//go:build !race

package nodeprogram

import (
	"runtime"
	"testing"

	"github.com/capsize-dev/capsize/internal/node/nodemain"
)

func TestOwnExecutablesNeedSourceOnlyForOtherArchitectures(t *testing.T) {
	if !runsOnNodes(nodemain.SelfPath) {
		t.Skip("the C library keeps nodes from running this test binary")
	}
	for _, arch := range []string{"amd64", "arm64"} {
		if got, want := NeedsSource(arch), arch != runtime.GOARCH; got != want {
			t.Errorf("NeedsSource(%q) = %v, want %v", arch, got, want)
		}
	}
}
