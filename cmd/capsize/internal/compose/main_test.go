// Package compose tests the capsize command end to end on Compose projects.
package compose

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
