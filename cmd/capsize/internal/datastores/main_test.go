// Package datastores tests the capsize command end to end with the built-in datastores, in namespaces and in containers.
package datastores

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
