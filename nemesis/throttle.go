package nemesis

import (
	"fmt"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// ThrottleRate is the default rate of [Throttle] in bytes per second. It is less than a usual load needs: in a cluster
// of five nodes, the embedded Raft leader sends about 8 kB/s to each follower per hundred calls a second.
const ThrottleRate = 16_000

// The limits of a rate, in bytes per second. Below the lower one, nodes can hardly connect.
const (
	leastRate = 100
	mostRate  = 10_000_000_000
)

// Throttle limits the rate of each link between the nodes and all others; data above the rate waits. 0 means
// [ThrottleRate]; other rates are limited to between 100 B/s and 10 GB/s. It needs harness.Shaper. The evidence is the
// number of bytes that were delivered late, so the fault has no effect if the nodes send less than the rate. A link has
// one rate at a time, so two lanes with this fault can undo each other.
func Throttle(targets Targets, bytesPerSecond int64) harness.Fault {
	if bytesPerSecond <= 0 {
		bytesPerSecond = ThrottleRate
	}
	rate := min(max(bytesPerSecond, leastRate), mostRate)
	return lasting{
		targets: targets, name: withAmount("throttle", targets, exactSize(rate)+"/s", exactSize(ThrottleRate)+"/s"),
		shaping: harness.Shaping{Rate: rate}, done: "throttled to " + exactSize(rate) + "/s per link",
	}
}

func parseRate(text string) (int64, error) {
	number, perSecond := strings.CutSuffix(text, "/s")
	bytes, ok := parseSize(number)
	if !ok || !perSecond || bytes < leastRate || bytes > mostRate {
		return 0, fmt.Errorf("invalid bandwidth %q: must be from 100B/s to 10GB/s, such as 100kB/s", text)
	}
	return bytes, nil
}
