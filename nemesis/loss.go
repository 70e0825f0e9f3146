package nemesis

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// LossShare is the default share of [Loss].
const LossShare = 0.3

// The limits of a share, and its precision: a thousandth of a percent.
const (
	leastLoss = 0.001
	mostLoss  = 0.99
	lossGrain = 1e5
)

// Loss drops a random share of the packets that the nodes send to and receive from other nodes: 0.3 drops 30 percent. 0
// means [LossShare]; other shares are limited to between 0.001 and 0.99. To drop everything, use [Partition]. It needs
// harness.Shaper. The evidence is the number of bytes lost. A link has one loss rate at a time, so two lanes with this
// fault can undo each other.
func Loss(targets Targets, share float64) harness.Fault {
	if !(share > 0) {
		share = LossShare
	}
	share = math.Round(min(max(share, leastLoss), mostLoss)*lossGrain) / lossGrain
	return lasting{
		targets: targets, name: withAmount("loss", targets, inPercent(share), inPercent(LossShare)),
		shaping: harness.Shaping{Loss: share}, done: "with " + inPercent(share) + " packet loss",
	}
}

func inPercent(share float64) string {
	return strconv.FormatFloat(math.Round(share*lossGrain)/(lossGrain/100), 'f', -1, 64) + "%"
}

func parseShare(text string) (float64, error) {
	number, isPercent := strings.CutSuffix(text, "%")
	percent, err := strconv.ParseFloat(number, 64)
	if err != nil || !isPercent || !(percent >= 100*leastLoss && percent <= 100*mostLoss) {
		return 0, fmt.Errorf("invalid packet loss %q: must be from 0.1%% to 99%%, such as 30%%", text)
	}
	return percent / 100, nil
}
