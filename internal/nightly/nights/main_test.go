package nights

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestMain(m *testing.M) { testtier.Compute(m) }

// judge is [Judge] for lines that a test has written with only the fields that matter to it, as early releases did.
func judge(state State, history []Run) Night { return Judge(state, migrated(history)) }

// migrated returns the lines as [Read] would.
func migrated(history []Run) []Run { return with(slices.Clone(history), (*Run).Migrate) }
