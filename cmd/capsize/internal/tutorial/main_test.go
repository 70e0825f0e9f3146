// Package tutorial runs the commands of docs/tutorial.md.
package tutorial

import (
	"os"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
)

func TestMain(m *testing.M) { os.Exit(capsizetest.Main(m)) }
