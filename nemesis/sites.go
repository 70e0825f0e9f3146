package nemesis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// anySite is the word for a call site that the seed selects.
const anySite = "any"

// siteKinds are the kinds of faults that accept call sites.
var siteKinds = []string{"stall", "kill", "unplug", "pause"}

// siteName matches the name of a call site. It excludes the characters that separate faults and sites.
var siteName = regexp.MustCompile(`^([^/\s\pC@,+:|]+/)?[^/\s\pC@,+:|]+\.go:[1-9][0-9]{0,8}$`)

// cutSites splits the argument of a fault into the part before its call sites and the sites, which are nil if there are none.
func cutSites(arg string) (before string, sites []string) {
	before, list, found := strings.Cut(arg, "@")
	if !found {
		return arg, nil
	}

	// A node's name may contain "@", as in rabbit@n1.
	startsList := before == "" || strings.Contains(before, ":") || slices.Contains(targetWords, before)
	if !startsList && list != anySite && !strings.Contains(list, ".go") {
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
		case site == anySite:
			return fmt.Errorf("@%s cannot be combined with other call sites", anySite)
		case !siteName.MatchString(site):
			return fmt.Errorf("invalid call site %q: expected FILE.go:LINE with at most one directory, such as @wal/wal.go:812", site)
		case slices.Contains(sites[:i], site):
			return fmt.Errorf("the call site %s is listed twice", site)
		}
	}
	return nil
}

// namedSites returns a copy of the sites, or nil if they leave the choice to the seed.
func namedSites(sites []string) []string {
	if len(sites) == 0 || len(sites) == 1 && sites[0] == anySite {
		return nil
	}
	return slices.Clone(sites)
}

// siteList returns the sites as they appear in the name of a fault.
func siteList(sites []string) string {
	if len(sites) == 0 {
		return ""
	}
	return "@" + strings.Join(sites, "@")
}

// someSites names one or two sites, and counts more.
func someSites(sites []string, conjunction string) string {
	if len(sites) > 2 {
		return harness.Counted(len(sites), "call site")
	}
	return strings.Join(sites, " "+conjunction+" ")
}
