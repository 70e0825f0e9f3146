// Package hosts tests capsize as an ordinary user runs it: in a home directory, in a confined container, and through Docker.
package hosts

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
