package crash

import (
	"slices"

	"github.com/capsize-dev/capsize/internal/logs/nodelog"
)

// DescribeAsBefore returns the description that release 5fc474b gave a crash. The result must not change, because plans accept crashes by
// it, and nightly histories have it.
func DescribeAsBefore(excerpt, ending string) string {
	lines := linesOf(excerpt)
	r := failureIn(lines)
	if r.message == "" {
		lines = lines[max(0, len(lines)-nodelog.EndingLines):]
		r = exceptionIn(lines)
	}
	if r.message != "" {
		return located(mask(r.message), r.place)
	}
	if bySignal.MatchString(ending) {
		return ending
	}

	for _, line := range slices.Backward(lines) {
		if message := messageOf(line); message != "" {
			return message
		}
	}
	return ending
}
