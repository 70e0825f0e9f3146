// Package compose tests the capsize command end to end on Compose projects.
package compose

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testtier"
)

func TestMain(m *testing.M) {
	if !capsizetest.IsCapsize() {
		testtier.Overlap(3)
	}
	os.Exit(capsizetest.Main(m))
}
