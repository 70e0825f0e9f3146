package brokensystems

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The systems of the catalogue run inside capsize's process, and can only report an unsupported call. This server makes one.
func TestAServerWithAnUnsupportedCallIsReported(t *testing.T) {
	nativetest.Need(testtier.System(t))
	testCommands(t, subject{
		plan:        "run: go run ./testdata/watcher\nspeaks: http\nworkload: register\nnemesis: none\nrate: 50\n",
		unsimulated: true,
	})
}
