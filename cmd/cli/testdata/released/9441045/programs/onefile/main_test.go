package containers_test

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/targets"
	"github.com/capsize-dev/capsize/targets/local"
)

// This is the function that the release tells a test with containers to add.
func TestMain(m *testing.M) { local.Main(targets.Services()); os.Exit(m.Run()) }
