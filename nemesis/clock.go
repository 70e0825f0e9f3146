package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Clock sets the wall clock of nodes wrong, as NTP or a person may, and right again at the heal. The monotonic clock
// stays as it is. The zero shift draws an offset for each node, from 100 ms to 2 h either way. It needs
// harness.ClockShifter. The evidence is the time that the servers tell.
func Clock(targets Targets, by harness.ClockShift) harness.Fault {
	return clock{targets, skew{ClockShift: by}}
}

type clock struct {
	targets Targets
	by      skew
}

// skew is a shift, or the most that an offset may be which is drawn.
type skew struct {
	harness.ClockShift
	upTo time.Duration
}

// The offsets that are drawn, and the largest that can be asked for.
const leastOffset, mostOffset, largestOffset = 100 * time.Millisecond, 2 * time.Hour, 10 * 365 * 24 * time.Hour

func parseSkew(text string) (s skew, err error) {
	number, drifts := strings.CutSuffix(text, "%")
	switch {
	case drifts:
		s.Drift, err = strconv.ParseFloat(number, 64)
		s.Drift /= 100
	case text[0] == '+' || text[0] == '-':
		s.Offset, err = time.ParseDuration(text)
	default:
		s.upTo, err = time.ParseDuration(text)
	}
	if possible := math.Abs(s.Drift) <= 1 && (s.Offset+s.upTo).Abs() <= largestOffset; err != nil || s == (skew{}) || !possible {
		return s, fmt.Errorf("invalid clock skew %q: must be a fixed offset such as +30s or -5s, a bound for random offsets such as 10s, "+
			"or a drift rate from -100%% to +100%%", text)
	}
	return s, nil
}

func (s skew) draw(rng *rand.Rand) harness.ClockShift {
	sign := float64(2*rng.IntN(2) - 1)
	switch {
	case s.upTo > 0:
		s.Offset = time.Duration(sign * rng.Float64() * float64(s.upTo))
	case s == skew{}:
		s.Offset = time.Duration(sign * float64(leastOffset) * math.Pow(float64(mostOffset/leastOffset), rng.Float64()))
	}
	return s.ClockShift
}

func (c clock) Name() string {
	name := "clock:" + string(c.targets)
	short := strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace
	switch {
	case c.by.Drift != 0:
		return fmt.Sprintf("%s:%+.6g%%", name, 100*c.by.Drift)
	case c.by.Offset > 0:
		return name + ":+" + short(c.by.Offset.String())
	case c.by != skew{}:
		return name + ":" + short((c.by.Offset + c.by.upTo).String())
	}
	return name
}

func (c clock) Prepare(env *harness.Env) { env.ClocksShift = true }

func (clock) requirement() requirement { return nodeRequirement(harness.ClockShifter.CanShiftClock) }

func (c clock) Supports(cluster harness.Cluster) error {
	return cmp.Or(checkRequirement(c, c.targets.scope(cluster)), c.targets.supports(c.Name(), cluster))
}

func (c clock) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	chosen, err := c.targets.choose(ctx, cluster, rng, len(cluster.Nodes()))
	if err != nil {
		return harness.Injection{}, err
	}
	shifts := map[string]harness.ClockShift{}
	effects := history.Effects{ShiftsClocks: true}
	var details []string
	for _, name := range names(chosen) {
		shifts[name] = c.by.draw(rng)
		effects.ClockAhead = max(effects.ClockAhead, shifts[name].Offset)
		effects.ClockDrift = max(effects.ClockDrift, shifts[name].Drift)
		detail := offsetText(shifts[name].Offset)
		if c.by.Drift != 0 {
			detail = fmt.Sprintf("drifting by %+.6g%%", 100*c.by.Drift)
		}
		details = append(details, name+" "+detail)
	}
	shift := func(n harness.Node) error { return n.(harness.ClockShifter).ShiftClock(ctx, shifts[n.Name()]) }
	shifted, err := affect(ctx, chosen, "skew the clock of", shift, setRight)
	if err != nil {
		return harness.Injection{}, err
	}
	first := clocksOf(ctx, chosen) // by the heal, another fault may have taken a server down
	return harness.Injection{
		Nodes: names(shifted), Detail: strings.Join(details, ", "), Effects: effects,
		Prerequisites: onWrites,
		Heal:          func(ctx context.Context) error { return setRight(ctx, shifted) },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			if last := clocksOf(ctx, chosen); last.TookEffect || !first.TookEffect {
				return last, nil
			}
			return first, nil
		},
	}, nil
}

func setRight(ctx context.Context, victims []victim) error {
	return each(victims, "restore the clock of", func(n harness.Node) error { return n.(harness.ClockShifter).ShiftClock(ctx, harness.ClockShift{}) })
}

// clockPatience is how long a server may take to tell its time.
const clockPatience = time.Second

// clocksOf returns the evidence that at least one of the servers tells a wrong time.
func clocksOf(ctx context.Context, nodes []harness.Node) harness.Evidence {
	ctx, cancel := context.WithTimeout(ctx, clockPatience)
	defer cancel()
	var wrong atomic.Bool
	parts, _ := asked(nodes, "clock", func(n harness.Node) (string, error) {
		ahead, within, err := n.(harness.ClockShifter).ClockError(ctx)
		switch {
		case err != nil:
			return fmt.Sprintf("The clock of %s could not be read: %v.", n.Name(), err), nil
		case ahead.Abs() <= within:
			return fmt.Sprintf("The clock of %s was correct to within %s.", n.Name(), prose.HowLong(within)), nil
		}
		wrong.Store(true)
		return fmt.Sprintf("The clock of %s was measured to be %s.", n.Name(), offsetText(ahead)), nil
	})
	return harness.Evidence{TookEffect: wrong.Load(), Text: strings.Join(parts, " ")}
}

func offsetText(offset time.Duration) string {
	if offset < 0 {
		return prose.HowLong(-offset) + " behind"
	}
	return prose.HowLong(offset) + " ahead"
}
