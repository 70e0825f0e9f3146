package clients

import (
	"context"

	"github.com/capsize-dev/capsize/internal/clients/placeholder"
	"github.com/capsize-dev/capsize/internal/clients/template"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// query is the plan's "ready", its "leader", or an admin command. It is a request template, or else a shell script that runs on the node.
// The zero value is a key that the plan does not have.
type query struct {
	key      string
	template *template.Template
	intent   intent
	script   string
}

func (q query) isSet() bool { return q.template != nil || q.script != "" }

// parseQuery parses the value of a key. The protocol must have been chosen.
func (cl *Clients) parseQuery(key, text string) (query, error) {
	protocol := template.ProtocolOf(text)
	if protocol == "" {
		return query{key: key, script: text}, placeholder.Check(text)
	}
	if protocol == template.Redis && cl.plan.Speaks != "" && cl.plan.Speaks != string(template.Redis) {
		return query{}, advice.Refuse("%s looks like a Redis command, but the server speaks %s", key, cl.plan.Speaks).
			Try("write an HTTP request such as 'GET /status', or a shell command")
	}

	parsed, err := template.Parse(key, text, protocol, []string{"name", template.FromFormed})
	if err != nil {
		return query{}, err
	}
	if parsed.Port == 0 && cl.config.Silent != nil && cl.plan.Port == 0 {
		return query{}, advice.Refuse("%s is a request, but the role has no port", key).Try("add port: PORT to the role")
	}
	return query{key: key, template: parsed, intent: readOnly}, nil
}

// queries returns all that capsize asks a node beside the workload's calls.
func (cl *Clients) queries() []query {
	all := []query{cl.ready, cl.leader}
	for _, c := range cl.admin {
		all = append(all, c.query)
	}
	return append(all, cl.actions...)
}

// Script is a shell script that stands in for a request.
type Script struct {
	Key  string // of the plan
	Text string
}

// Scripts returns the plan's "ready", "leader" and other commands as far as they are scripts.
func (cl *Clients) Scripts() (all []Script) {
	for _, q := range cl.queries() {
		if q.script != "" {
			all = append(all, Script{Key: q.key, Text: q.script})
		}
	}
	return all
}

// ask returns a node's result, with one line for each element of a list. It is empty if there is no value, and may contain secrets.
func (cl *Clients) ask(ctx context.Context, n *nodes.Node, q query, run Shell) (string, error) {
	if q.template == nil {
		return run(ctx, n, q.script)
	}
	response, values, err := cl.sendQuery(ctx, n, q)
	if err != nil {
		return "", err
	}
	return q.template.Text(response, values, cl.quote)
}

// confirm returns an error if a query fails, or if its template picks a result that is false, 0 or empty.
func (cl *Clients) confirm(ctx context.Context, n *nodes.Node, q query, run Shell) error {
	if q.template == nil {
		_, err := run(ctx, n, q.script)
		return err
	}
	response, values, err := cl.sendQuery(ctx, n, q)
	if err != nil {
		return err
	}
	return q.template.CheckReady(response, values, cl.quote)
}

func (cl *Clients) sendQuery(ctx context.Context, n *nodes.Node, q query) (template.Response, template.Values, error) {
	r := cl.newDirectRequester(n)
	defer func() { _ = r.Close() }()

	values := template.Values{"name": n.Name()}
	response, err := r.send(ctx, n, q.template, values, q.intent)
	return response, values, err
}
