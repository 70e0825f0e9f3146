package nemesis

import (
	"fmt"

	"github.com/capsize-dev/capsize/harness"
)

// someOf says how many of a total are meant: "3 of the 4 links", "all 4 links" or "both links".
func someOf(n, total int, noun string) string {
	all := harness.Counted(total, noun)
	switch {
	case n == 0 && total == 1:
		return "no " + noun
	case n == 0:
		return "none of the " + all
	case n < total:
		return fmt.Sprintf("%d of the %s", n, all)
	case total == 1:
		return "the only " + noun
	case total == 2:
		return "both " + noun + "s"
	}
	return "all " + all
}

// countOrNo counts like harness.Counted, but writes "no writes" instead of "0 writes".
func countOrNo(n int, noun string) string {
	if n == 0 {
		return "no " + noun + "s"
	}
	return harness.Counted(n, noun)
}

// howOften returns "once" or "3 times".
func howOften(n int) string {
	if n == 1 {
		return "once"
	}
	return harness.Counted(n, "time")
}
