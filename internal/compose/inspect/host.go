package inspect

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/compose/detect"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

// This file finds how the team's browser reaches a service. Many frameworks reject any other host name.

// nodeAt returns a port of a server for a search.
func (in *inspection) nodeAt(s *server, port int) discover.Node {
	config := in.TLS
	if in.needsAnyCertificate(s, port) {
		config = discover.AcceptAnyCertificate()
	}
	return discover.Node{Name: fmt.Sprint(s.Node, ":", port), Dial: s.dialer(port, config), IsSecure: config != nil}
}

// needsAnyCertificate reports whether a port expects TLS although the plan does not say so.
func (in *inspection) needsAnyCertificate(s *server, port int) bool {
	return in.TLS == nil && slices.Contains(s.secured, port)
}

const httpsPort = 443

// followToHTTPS finds the secure port of each server that a browser would reach only in that way.
func (in *inspection) followToHTTPS(ctx context.Context) {
	if in.TLS != nil || len(in.Plan.Client) > 0 || in.Speaks != "" && in.Speaks != "http" {
		return
	}
	search := in.searchAs("")
	for _, s := range in.where(func(s *server) bool { return in.serves(s) && s.datastore == nil }) {
		plain := s.portOf("http")
		if plain == 0 && !slices.Contains(s.seen.Ports, httpsPort) || plain != 0 && !search.InsistsOnTLS(ctx, in.nodeAt(s, plain)) {
			continue
		}
		for _, port := range s.seen.Ports {
			if s.protocols[port] == "" && detect.Protocol(ctx, s.dialer(port, discover.AcceptAnyCertificate()), nil) == "http" {
				s.protocols[port] = "http"
				s.secured = append(s.secured, port)
				s.entryPort = port
				break
			}
		}
	}
}

// hostFor returns the header Host that requests to a port need beside those of the plan, or "".
func (in *inspection) hostFor(ctx context.Context, s *server, port int) string {
	if in.Header.Get("Host") != "" || s.protocols[port] != "http" {
		return ""
	}
	search := in.searchAs("")
	return search.FirstAccepted(ctx, in.nodeAt(s, port), in.hostsOf(s, port))
}

// searchAs returns a search with the plan's headers, and with a result of [inspection.hostFor].
func (in *inspection) searchAs(host string) discover.Search {
	return discover.Search{Header: in.headerWithLogin()}.WithHost(host)
}

// chooseHost returns the header Host to add to a plan, or "". A stored plan keeps its headers, and the members of a cluster keep their names.
func (in *inspection) chooseHost(ctx context.Context, c choice) string {
	if c.protocol != "http" || in.Choices.IsComplete() || !c.isApplication && len(c.connect) > 1 {
		return ""
	}
	return in.hostFor(ctx, c.connect[0], c.ports[c.connect[0].Node])
}

// hostsOf returns the values of the header Host that the team's browser may send to a port, the likeliest first. "" is the server's name.
func (in *inspection) hostsOf(s *server, port int) []string {
	local := func(port int) string {
		if port == 80 || port == httpsPort {
			return "localhost"
		}
		return "localhost:" + strconv.Itoa(port)
	}
	hosts := slices.Clone(s.Sites)
	if published := s.Published[port]; published != 0 {
		hosts = append(hosts, local(published))
	}
	return slices.Concat(hosts, []string{"", local(port)}, in.publicNamesOf(s.Container))
}

// publicNamesOf returns the host names outside the project in variables such as ALLOWED_HOSTS and BASE_URL.
func (in *inspection) publicNamesOf(c *project.Container) (names []string) {
	for variable, value := range c.Env {
		match := publicName.FindStringSubmatch(value)
		if match != nil && publicVariable.MatchString(variable) && in.nodeNamed(match[1]) == "" {
			names = append(names, match[1])
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

var (
	publicVariable = regexp.MustCompile(`(?i)(HOSTS?|HOSTNAME|DOMAINS?|ORIGINS?|(APP|BASE|PUBLIC|ROOT|SITE)_URL)$`)
	publicName     = regexp.MustCompile(`^\W*(?:https?://)?([a-z0-9-]+(?:\.[a-z0-9-]+)+)(?:$|[^\w@:]|:\d+(?:$|[^\w@]))`)
)
