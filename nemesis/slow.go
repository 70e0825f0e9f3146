package nemesis

import (
	"fmt"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// SlowDelay is the default delay of [Slow].
const SlowDelay = 200 * time.Millisecond

// Slow delays all data between the nodes and all others by delay ± 50 percent at random, and keeps its order. 0 means
// [SlowDelay]. It needs harness.Shaper. The evidence is the number of bytes that were delivered late. A link has one
// delay at a time, so two lanes with this fault can undo each other.
func Slow(targets Targets, delay time.Duration) harness.Fault {
	if delay <= 0 {
		delay = SlowDelay
	}
	return lasting{
		targets: targets, name: withAmount("slow", targets, delay.String(), SlowDelay.String()),
		shaping: harness.Shaping{Delay: delay, Jitter: delay / 2},
		done:    fmt.Sprintf("slowed by %s ± %s", prose.HowLong(delay), prose.HowLong(delay/2)),
	}
}

func parseDelay(text string) (time.Duration, error) {
	delay, err := time.ParseDuration(text)
	if err != nil || delay <= 0 || delay > time.Hour {
		return 0, fmt.Errorf("invalid delay %q: must be positive and at most 1h, such as 300ms", text)
	}
	return delay, nil
}
