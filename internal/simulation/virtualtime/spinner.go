package virtualtime

import (
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// shownSpinFrames is small enough for the report of a run, which shows only the last lines of an error.
const shownSpinFrames = 4

// spinningFrames returns the stack of the goroutine that never blocks, or nil if the dump does not show it. A running goroutine starves
// the runnable ones. If none is running, the loop yields, and every other goroutine has had the time to block.
func spinningFrames(dump string) []stackFrame {
	for _, state := range []string{"running", "runnable"} {
		for goroutine := range strings.SplitSeq(dump, "\n\n") {
			if match := inBubble.FindStringSubmatch(goroutine); match != nil && match[1] == state {
				return programFrames(goroutine)
			}
		}
	}
	return nil
}

// spinError names the function in its first line, because summaries show nothing else.
func spinError(frames []stackFrame) error {
	err := fmt.Errorf("%w; it is in %s%s", errBusy, frames[0].function, formatFrames(frames, shownSpinFrames))
	return advice.Error{Err: err, Do: "make the loop sleep or wait on a channel; if it is in a library, avoid the call that leads to it"}
}
