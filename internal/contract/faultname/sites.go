package faultname

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// SiteKinds are the kinds of faults that accept call sites.
var SiteKinds = []string{"stall", "kill", "unplug", "pause", "interrupt"}

// sitePart excludes the characters that separate faults and sites.
const sitePart = `[^/\s\pC@,+:|]+`

// sitePattern matches a line of a Go server, or an address in a file of a supervised program.
var sitePattern = regexp.MustCompile(`^((` + sitePart + `/)?` + sitePart + `\.go:[1-9][0-9]{0,8}|` + sitePart + `:0x[0-9a-f]{1,16})$`)

// ValidSite reports whether a site can appear in the name of a fault. [Any] is not such a site.
func ValidSite(site string) bool { return sitePattern.MatchString(site) }

// MatchesSite reports whether a name selects a site. The name may leave out the directory.
func MatchesSite(name, site string) bool { return site == name || strings.HasSuffix(site, "/"+name) }

// CompareSites orders sites by file, and then by line.
func CompareSites(a, b string) int {
	fileA, lineA, _ := strings.Cut(a, ":")
	fileB, lineB, _ := strings.Cut(b, ":")
	return cmp.Or(cmp.Compare(fileA, fileB), cmp.Compare(len(lineA), len(lineB)), cmp.Compare(lineA, lineB))
}

// SplitSites returns the name of a fault without its call sites, and the sites, which may be [Any]. The name must be one that a fault's
// Name method has returned.
func SplitSites(fault string) (base string, sites []string) {
	kind, _, _ := strings.Cut(fault, ":")
	base, list, found := strings.Cut(fault, "@")
	if !found || !slices.Contains(SiteKinds, kind) || strings.Count(base, ":") < 2 {
		return fault, nil // a node's name may also contain "@"
	}
	return strings.TrimSuffix(base, ":"), strings.Split(list, "@")
}

// WithoutSites returns the name of a fault without its call sites.
func WithoutSites(fault string) string {
	base, _ := SplitSites(fault)
	return base
}

// JoinSites is the inverse of [SplitSites].
func JoinSites(base string, sites []string) string {
	if len(sites) == 0 {
		return base
	}
	if strings.Count(base, ":") < 2 {
		base += ":"
	}
	return base + "@" + strings.Join(sites, "@")
}

// IsStall reports whether a fault is a stall.
func IsStall(fault string) bool { return strings.HasPrefix(fault, "stall:") }

// Seeded reports whether the seed selects the call sites of a fault.
func Seeded(fault string) bool {
	_, sites := SplitSites(fault)
	return IsStall(fault) && sites == nil || slices.Contains(sites, Any)
}
