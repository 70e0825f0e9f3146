package nights

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestMain(m *testing.M) { testtier.Compute(m) }
