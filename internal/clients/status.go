package clients

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// readStatusQueries parses "ready" and "leader". The protocol must have been chosen.
func (cl *Clients) readStatusQueries() (err error) {
	if cl.ready, err = cl.parseQuery("ready", cl.plan.Ready); err != nil {
		return err
	}
	cl.leader, err = cl.parseQuery("leader", cl.plan.Leader)
	return err
}

// addStatusQueries makes a Spec use the plan's "ready" and "leader" instead of the protocol's requests, and adds its "admin".
func (cl *Clients) addStatusQueries(spec *nodes.Spec, run Shell) {
	for _, parsed := range cl.allTemplates() {
		if parsed.Port != 0 && !slices.Contains(spec.Ports, parsed.Port) {
			spec.Ports = append(spec.Ports, parsed.Port)
		}
	}

	spec.Admin = cl.adminCommands(spec.Admin, run)
	if cl.ready.isSet() {
		spec.Ready = func(ctx context.Context, n *nodes.Node) error {
			if err := cl.confirm(ctx, n, cl.ready, run); err != nil {
				return NotReadyError{fmt.Errorf(`"ready" failed: %w`, err)}
			}
			return nil
		}
	}
	if !cl.leader.isSet() {
		return
	}

	leaders := func(ctx context.Context, n *nodes.Node) ([]string, error) { return cl.askLeaders(ctx, n, run) }
	spec.Leaders = leaders
	spec.LeaderOptional = false

	// Redis and PostgreSQL say themselves where a node's clients have to go, which need not be one of the leaders.
	if spec.Leader == nil || cl.plan.Speaks == "http" {
		spec.Leader = func(ctx context.Context, n *nodes.Node) (string, error) {
			names, err := leaders(ctx, n)
			if len(names) == 0 {
				return "", err
			}
			return names[0], err
		}
	}
}

// NotReadyError means that the plan's "ready" did not succeed.
type NotReadyError struct{ Err error }

func (e NotReadyError) Error() string { return e.Err.Error() }
func (e NotReadyError) Unwrap() error { return e.Err }

// ReadyUsesServerPort reports whether "ready" is a request to the clients' port, so that advice about that port applies to it.
func (cl *Clients) ReadyUsesServerPort() bool {
	return cl.ready.template != nil && cmp.Or(cl.ready.template.Port, cl.access.Port) == cl.access.Port
}

func (cl *Clients) askLeaders(ctx context.Context, n *nodes.Node, run Shell) ([]string, error) {
	response, err := cl.ask(ctx, n, cl.leader, run)
	if err != nil {
		return nil, fmt.Errorf(`"leader" failed: %w`, err)
	}

	names, understood := leadersIn(response, n.Member().Names, n.Cluster().NameOf)
	if !understood {
		return nil, fmt.Errorf(`the result of "leader" is %q, which is not the name, address or number of a node`, cl.quote([]byte(response)))
	}
	return names, nil
}

var hostOrNumber = regexp.MustCompile(`[\w.-]+`)

// leadersIn returns the nodes that a response names. It may have names, addresses and URLs, or else nothing but node numbers.
// nameOf returns the node that has a name or an IP address.
func leadersIn(response string, all []string, nameOf func(string) string) (names []string, understood bool) {
	if strings.HasPrefix(strings.TrimSpace(response), "{") { // a whole status object would also name the followers
		return nil, false
	}

	var numbered []string
	onlyNumbers := true
	for _, word := range hostOrNumber.FindAllString(response, -1) {
		number, err := strconv.Atoi(word)
		switch name := nameOf(word); {
		case name != "":
			names = append(names, name)
		case word == "0" || word == "-1" || word == "null": // how servers say that they know no leader
		case err == nil && number >= 1 && number <= len(all):
			numbered = append(numbered, all[number-1])
		default:
			onlyNumbers = false
		}
	}

	switch {
	case len(names) > 0:
		return names, true
	case onlyNumbers:
		return numbered, true
	}
	return nil, false
}
