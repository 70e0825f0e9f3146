package program

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/placeholder"
)

// statusQuery is the plan's "ready" or "leader": a request template, or else a shell script that runs on the node.
type statusQuery struct {
	key      string
	template *probe
	script   string
}

func (q statusQuery) isSet() bool { return q.template != nil || q.script != "" }

// readStatusQueries parses "ready" and "leader". The protocol must have been chosen.
func (t *target) readStatusQueries() (err error) {
	if t.ready, err = t.parseStatusQuery("ready", t.plan.Ready); err != nil {
		return err
	}
	t.leader, err = t.parseStatusQuery("leader", t.plan.Leader)
	return err
}

func (t *target) parseStatusQuery(key, text string) (statusQuery, error) {
	if text == "" {
		return statusQuery{}, nil
	}
	template, err := t.parseProbe(key, text)
	if template != nil || err != nil {
		return statusQuery{key: key, template: template}, err
	}
	return statusQuery{key: key, script: text}, placeholder.Check(text)
}

// refuseStatusScripts returns an error if "ready", "leader" or an admin command is a script, for a runtime whose nodes have no shell.
func (t *target) refuseStatusScripts(runtime string) error {
	for _, q := range t.queries() {
		if q.script != "" {
			return advice.Refuse("a shell command as %s does not work in the %s runtime, where the server is the only program on a node",
				t.option(q.key), runtime).
				Tryf("use a request template, such as 'GET /status -> .leader', or use %s", remedy.Set("runtime", "native"))
		}
	}
	return nil
}

// scriptRunner runs a script on a node, with the node's placeholders and environment, and returns its output.
type scriptRunner func(ctx context.Context, n *nodes.Node, script string) (string, error)

// addStatusQueries makes a Spec use the plan's "ready" and "leader" instead of the protocol's requests, and adds its "admin".
func (t *target) addStatusQueries(spec *nodes.Spec, run scriptRunner) {
	for _, parsed := range t.allTemplates() {
		if parsed.Port != 0 && !slices.Contains(spec.Ports, parsed.Port) {
			spec.Ports = append(spec.Ports, parsed.Port)
		}
	}

	spec.Admin = t.adminCommands(spec.Admin, run)
	if t.ready.isSet() {
		spec.Ready = func(ctx context.Context, n *nodes.Node) error { return t.askReady(ctx, n, run) }
	}
	if !t.leader.isSet() {
		return
	}

	leaders := func(ctx context.Context, n *nodes.Node) ([]string, error) { return t.askLeaders(ctx, n, run) }
	spec.Leaders = leaders
	spec.LeaderOptional = false

	// Redis and PostgreSQL say themselves where a node's clients have to go, which need not be one of the leaders.
	if spec.Leader == nil || t.plan.Speaks == "http" {
		spec.Leader = func(ctx context.Context, n *nodes.Node) (string, error) {
			names, err := leaders(ctx, n)
			if len(names) == 0 {
				return "", err
			}
			return names[0], err
		}
	}
}

// notReadyError means that the plan's "ready" did not succeed.
type notReadyError struct{ error }

func (e notReadyError) Unwrap() error { return e.error }

func (t *target) askReady(ctx context.Context, n *nodes.Node, run scriptRunner) (err error) {
	if t.ready.template != nil {
		err = t.ready.template.ready(ctx, n)
	} else {
		_, err = run(ctx, n, t.ready.script)
	}
	if err != nil {
		return notReadyError{fmt.Errorf(`"ready" failed: %w`, err)}
	}
	return nil
}

func (t *target) askLeaders(ctx context.Context, n *nodes.Node, run scriptRunner) (names []string, err error) {
	var response string
	if t.leader.template != nil {
		response, err = t.leader.template.ask(ctx, n)
	} else {
		response, err = run(ctx, n, t.leader.script)
	}
	if err != nil {
		return nil, fmt.Errorf(`"leader" failed: %w`, err)
	}

	names, understood := leadersIn(response, n.Member().Names, n.Cluster().NameOf)
	if !understood {
		return nil, fmt.Errorf(`the result of "leader" is %q, which is not the name, address or number of a node`, t.quote([]byte(response)))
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
