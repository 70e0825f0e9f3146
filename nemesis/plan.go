package nemesis

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// maxLanes is the largest number of lanes.
const maxLanes = 64

// ParsePlan reads lanes from a line of text, as in
//
//	partition,pause,kill                    one lane with three faults, one after another
//	partition:leader,kill:one + pause:one   two lanes
//	swarm                                   the lanes of [Swarm]
//	none                                    no lane
//
// Each lane is a [Rotation] with the given interval and duration of a fault; 0 means its defaults. A comma or a plus
// between the names of nodes (partition:n1,n2|n3, kill:n1+n2) does not separate faults, but a plus next to a space
// always does.
func ParsePlan(kinds []Kind, spec string, interval, on time.Duration) ([]harness.Nemesis, error) {
	if interval > 0 && on >= interval {
		return nil, fmt.Errorf("the fault duration (%v) must be shorter than the interval between faults (%v)", on, interval)
	}
	switch strings.TrimSpace(spec) {
	case "none":
		return nil, nil
	case SwarmName:
		if interval > 0 || on > 0 {
			return nil, errors.New("cannot set an interval or a fault duration for the swarm nemesis, which chooses both from the seed")
		}
		return Swarm(), nil
	}
	var lanes []harness.Nemesis
	for _, faults := range splitPlan(kinds, spec) {
		lane := Rotation{Interval: interval, On: on}
		for _, name := range faults {
			fault, err := Parse(kinds, name)
			if word := strings.TrimSpace(name); word == "none" || word == SwarmName {
				err = fmt.Errorf("%q cannot be combined with other faults", word)
			}
			if err != nil {
				return nil, err
			}
			lane.Faults = append(lane.Faults, fault)
		}
		lanes = append(lanes, lane)
	}
	if len(lanes) > maxLanes {
		return nil, fmt.Errorf("too many lanes (%d): the maximum is %d", len(lanes), maxLanes)
	}
	return lanes, nil
}

// splitPlan returns the names of the faults of each lane.
func splitPlan(kinds []Kind, spec string) [][]string {
	lanes := [][]string{nil}
	begin := 0
	for i := 0; i <= len(spec); i++ {
		if i < len(spec) && (spec[i] != ',' && spec[i] != '+' || inChoice(kinds, spec, begin, i)) {
			continue
		}
		lane := &lanes[len(lanes)-1]
		*lane = append(*lane, strings.TrimSpace(spec[begin:i]))
		begin = i + 1
		if i < len(spec) && spec[i] == '+' {
			lanes = append(lanes, nil)
		}
	}
	return lanes
}

// inChoice reports whether the comma or plus at i belongs to the choice of the fault that starts at begin. That is the
// case if the choice names nodes, this kind joins them with that character, and no other fault follows.
func inChoice(kinds []Kind, spec string, begin, i int) bool {
	kind, choice, _ := strings.Cut(strings.TrimSpace(spec[begin:i]), ":")
	next := spec[i+1:]
	if end := strings.IndexAny(next, ",+"); end >= 0 {
		next = next[:end]
	}
	if kind == "squeeze" && spec[i] == ',' {
		return strings.Contains(choice, ":") && isSqueeze(next)
	}
	if kind == "clock" && strings.HasSuffix(spec[:i+1], ":+") {
		return true
	}
	hasGroups := hasTrait(kind, takesGroups)
	words, joiner := targetWords, byte('+')
	if hasGroups {
		words = shapeWords
	}
	if hasGroups && (spec[i] == ',' || strings.ContainsAny(choice, ",|")) {
		joiner = ','
	}
	if spec[i] != joiner || choice == "" || slices.Contains(words, choice) {
		return false
	}
	if joiner == '+' && (spec[i-1] == ' ' || strings.HasPrefix(spec[i+1:], " ")) {
		return false
	}
	if hasGroups && strings.Contains(next, "|") && !strings.Contains(next, ":") {
		return true
	}
	word, _, hasChoice := strings.Cut(strings.TrimSpace(next), ":")
	return !slices.Contains(namesOf(kinds), word) && (!hasChoice || hasTrait(kind, takesArgument))
}
