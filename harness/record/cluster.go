package record

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/regions"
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
	return r, r.Validate()
}

// Validate returns an error unless [ParseRegions] accepts such regions.
func (r Regions) Validate() error {
	switch {
	case len(r.Sizes) < 2:
		return errors.New("there must be at least 2 regions")
	case slices.Min(r.Sizes) < 1:
		return errors.New("each region needs at least 1 node")
	case slices.Max(r.Sizes) > regions.MaxNodes || r.Nodes() > regions.MaxNodes:
		return fmt.Errorf("a run can have at most %d nodes", regions.MaxNodes)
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

// Role is a group of nodes that run the same server, such as the instances of a service or the replicas of its database.
type Role struct {
	Name  string   `json:"name"`
	Nodes []string `json:"nodes"`
	// ServesClients is true if the workload's clients connect to these nodes. Dial is never called on other nodes.
	ServesClients bool `json:"serves_clients"`
	// HasLeader is true if the cluster's harness.Leaders reports the leaders of this role.
	HasLeader bool `json:"has_leader,omitempty"`
}

// Roles are the roles of a cluster, in the order of its nodes. A cluster without roles has none, and all of its nodes serve clients.
type Roles []Role

// Named returns the role with a name.
func (rs Roles) Named(name string) (Role, bool) {
	for _, r := range rs {
		if r.Name == name {
			return r, true
		}
	}
	return Role{}, false
}

// Of returns the role of a node, or the zero value if it has none.
func (rs Roles) Of(node string) Role {
	for _, r := range rs {
		if slices.Contains(r.Nodes, node) {
			return r
		}
	}
	return Role{}
}

// Nodes returns the names of the nodes of all roles.
func (rs Roles) Nodes() []string {
	var names []string
	for _, r := range rs {
		names = append(names, r.Nodes...)
	}
	return names
}

// Serves reports whether clients connect to a node.
func (rs Roles) Serves(node string) bool { return len(rs) == 0 || rs.Of(node).ServesClients }

// CountServing returns how many nodes serve clients, in a cluster with the given number of nodes. It is the n of a concurrency of "2n".
func (rs Roles) CountServing(nodes int) int {
	if len(rs) == 0 {
		return nodes
	}
	serving := 0
	for _, r := range rs {
		if r.ServesClients {
			serving += len(r.Nodes)
		}
	}
	return serving
}

// String returns the roles with their sizes: "1 db, 2 app".
func (rs Roles) String() string {
	parts := make([]string, len(rs))
	for i, r := range rs {
		parts[i] = fmt.Sprintf("%d %s", len(r.Nodes), r.Name)
	}
	return strings.Join(parts, ", ")
}
