package compose

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// This file finds the addresses at which a team's own browser reaches a service.

// publishedPortsOf returns the first port of the host for each published TCP port of a service, or 0 if the engine chooses it.
func publishedPortsOf(s types.ServiceConfig) map[int]int {
	published := map[int]int{}
	for _, p := range slices.Backward(s.Ports) {
		if p.Protocol != "udp" {
			first, _, _ := strings.Cut(p.Published, "-")
			published[int(p.Target)], _ = strconv.Atoi(first)
		}
	}
	return published
}

var (
	traefikRule = regexp.MustCompile(`^traefik\.(http\.routers\.[^.]+|frontend)\.rule$`)
	// traefikHost matches the first name in a rule of version 1, or of a later version.
	traefikHost = regexp.MustCompile("\\bHost(?::\\s*|\\(\\s*[`\"])([\\w.-]+)")
	caddyLabel  = regexp.MustCompile(`^caddy(_\d+)?$`)
	siteName    = regexp.MustCompile(`^(?:https?://)?(\w[\w.-]*)`)
)

// sitesOf returns the host names that a service asks Traefik, caddy-docker-proxy or nginx-proxy to route to it.
func sitesOf(s types.ServiceConfig) (sites []string) {
	add := func(pattern *regexp.Regexp, text string) {
		if match := pattern.FindStringSubmatch(text); match != nil && !slices.Contains(sites, match[1]) {
			sites = append(sites, match[1])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Labels)) {
		switch {
		case traefikRule.MatchString(name):
			add(traefikHost, s.Labels[name])
		case caddyLabel.MatchString(name):
			add(siteName, s.Labels[name])
		}
	}
	add(siteName, s.Environment.ToMapping()["VIRTUAL_HOST"])
	return sites
}
