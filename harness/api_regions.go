package harness

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/regions"
)

// Regions places the nodes of a cluster, in their order, in regions that are equally far apart. The zero value means no regions.
type Regions struct {
	Sizes     []int         `json:"sizes"` // the number of nodes in each region
	RoundTrip time.Duration `json:"round_trip_ns"`
}

const (
	minRoundTrip = time.Millisecond
	// maxRoundTrip is below the 500 ms within which a node's router must connect to the leader.
	maxRoundTrip = 400 * time.Millisecond
	// healthyRoundTrips is enough for an SQL transaction of several statements that opens its connection and waits for a replica.
	healthyRoundTrips = 10
)

// ParseRegions reads the sizes of the regions and the round-trip time between them, as in "2+2+1:70ms". "" and "none" mean no regions.
func ParseRegions(text string) (Regions, error) {
	if text == "" || text == "none" {
		return Regions{}, nil
	}
	r, err := parseRegions(text)
	if err != nil {
		return Regions{}, fmt.Errorf("invalid regions %q: %w", text, err)
	}
	return r, nil
}

func parseRegions(text string) (r Regions, err error) {
	sizes, roundTrip, found := strings.Cut(text, ":")
	if !found {
		return r, errors.New("expected the number of nodes in each region, a colon and the round-trip time")
	}
	for size := range strings.SplitSeq(sizes, "+") {
		nodes, err := strconv.Atoi(size)
		if err != nil {
			return r, fmt.Errorf(`%q is not a number of nodes; join the sizes of the regions with "+"`, size)
		}
		r.Sizes = append(r.Sizes, nodes)
	}
	if r.RoundTrip, err = time.ParseDuration(roundTrip); err != nil {
		return r, fmt.Errorf("the round-trip time %q is not a duration with a unit", roundTrip)
	}
	return r, r.validate()
}

func (r Regions) validate() error {
	switch {
	case len(r.Sizes) < 2:
		return errors.New("there must be at least 2 regions")
	case slices.Min(r.Sizes) < 1:
		return errors.New("each region needs at least 1 node")
	case slices.Max(r.Sizes) > maxNodes || r.Nodes() > maxNodes:
		return fmt.Errorf("a run can have at most %d nodes", maxNodes)
	case r.RoundTrip < minRoundTrip || r.RoundTrip > maxRoundTrip:
		return fmt.Errorf("the round-trip time must be from %s to %s", minRoundTrip, maxRoundTrip)
	}
	return nil
}

// String returns the regions as [ParseRegions] reads them, or "" if there are none.
func (r Regions) String() string {
	if len(r.Sizes) == 0 {
		return ""
	}
	sizes := make([]string, len(r.Sizes))
	for i, size := range r.Sizes {
		sizes[i] = strconv.Itoa(size)
	}
	return strings.Join(sizes, "+") + ":" + r.RoundTrip.String()
}

// Nodes returns the number of nodes in all regions.
func (r Regions) Nodes() int {
	total := 0
	for _, size := range r.Sizes {
		total += size
	}
	return total
}

// Allowance returns how much longer a healthy operation may take because of the regions. It is added to the default operation timeout,
// and to the latency above which a response counts as slow.
func (r Regions) Allowance() time.Duration { return healthyRoundTrips * r.RoundTrip }

// members returns the nodes of each region.
func (r Regions) members(nodes []string) [][]string {
	members := make([][]string, len(r.Sizes))
	for position, node := range nodes {
		if i := regions.Of(r.Sizes, position); i >= 0 {
			members[i] = append(members[i], node)
		}
	}
	return members
}
