package program

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/targets/local"
)

// TestMain lets the containers runtime start the process that cleans up after a killed test.
func TestMain(m *testing.M) {
	local.Main(nil)
	os.Exit(m.Run())
}
