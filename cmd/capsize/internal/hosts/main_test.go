// Package hosts tests capsize where its users run it: in a home directory, in a confined container, through Docker and on another machine.
// It also follows the tutorial.
package hosts

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
