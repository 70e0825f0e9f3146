package runcount

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/judge/cause"
)

// CauseOf returns the first cause of an unknown verdict, or "".
func CauseOf(res harness.Results) cause.Cause {
	if all := res.Causes(); len(all) > 0 {
		return all[0]
	}
	return ""
}
