package nemesis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/faultname"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// cutSites splits the argument of a fault into the part before its call sites and the sites, which are nil if there are none.
func cutSites(arg string) (before string, sites []string) {
	before, list, found := strings.Cut(arg, "@")
	if !found {
		return arg, nil
	}

	// A node's name may contain "@", as in rabbit@n1.
	startsList := before == "" || strings.Contains(before, ":") || slices.Contains(targetWords, before)
	if !startsList && list != faultname.Any && !strings.Contains(list, ".go") {
		return arg, nil
	}
	return strings.TrimSuffix(before, ":"), strings.Split(list, "@")
}

// checkSites returns an error if the names are not a valid list of call sites.
func checkSites(sites []string) error {
	if len(sites) > harness.MaxSites {
		return fmt.Errorf("too many call sites (%d): the maximum is %d", len(sites), harness.MaxSites)
	}

	for i, site := range sites {
		switch {
		case site == faultname.Any:
			return fmt.Errorf("@%s cannot be combined with other call sites", faultname.Any)
		case !faultname.ValidSite(site):
			return fmt.Errorf("invalid call site %q: expected FILE.go:LINE with at most one directory, such as @wal/wal.go:812, "+
				"or FILE:0xADDRESS for a supervised program", site)
		case slices.Contains(sites[:i], site):
			return fmt.Errorf("the call site %s is listed twice", site)
		}
	}
	return nil
}

// namedSites returns a copy of the sites, or nil if they leave the choice to the seed.
func namedSites(sites []string) []string {
	if len(sites) == 0 || len(sites) == 1 && sites[0] == faultname.Any {
		return nil
	}
	return slices.Clone(sites)
}

// someSites names one or two sites, and counts more.
func someSites(sites []string, conjunction string) string {
	if len(sites) > 2 {
		return prose.Counted(len(sites), "call site")
	}
	return strings.Join(sites, " "+conjunction+" ")
}
