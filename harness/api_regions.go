package harness

import "github.com/capsize-dev/capsize/internal/regions"

// regionMembers returns the nodes of each region.
func regionMembers(r Regions, nodes []string) [][]string {
	members := make([][]string, len(r.Sizes))
	for position, node := range nodes {
		if i := regions.Of(r.Sizes, position); i >= 0 {
			members[i] = append(members[i], node)
		}
	}
	return members
}
