// Package servers tests the capsize command end to end with servers of a user's own, and runs the manual's examples of those.
package servers

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
