// Package applications tests the capsize command end to end on applications with known bugs, and on their fixed variants.
package applications

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
