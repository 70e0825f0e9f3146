package program

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program/internal/template"
)

// probe is a template that asks one node about itself or its cluster.
type probe struct {
	target   *target
	template *template.Template
	intent   intent
}

// parseProbe parses the value of the key ready or leader. It returns nil if the text is not a template.
func (t *target) parseProbe(key, text string) (*probe, error) {
	protocol := template.ProtocolOf(text)
	if protocol == "" {
		return nil, nil
	}
	if protocol == template.Redis && t.plan.Speaks != "" && t.plan.Speaks != string(template.Redis) {
		return nil, advice.Refuse("%s looks like a Redis command, but the server speaks %s", key, t.plan.Speaks).
			Try("write an HTTP request such as 'GET /status', or a shell command")
	}

	parsed, err := template.Parse(key, text, protocol, []string{"name", template.FromFormed})
	if err != nil {
		return nil, err
	}
	if parsed.Port == 0 && t.isSilent() && t.plan.Port == 0 {
		return nil, advice.Refuse("%s is a request, but the role has no port", key).Try("add port: PORT to the role")
	}
	return &probe{target: t, template: parsed, intent: readOnly}, nil
}

// ask returns the node's result, with one line for each element of a list. It is empty if there is no value, and may contain secrets.
func (p *probe) ask(ctx context.Context, n *nodes.Node) (string, error) {
	response, values, err := p.send(ctx, n)
	if err != nil {
		return "", err
	}
	return p.template.Text(response, values, p.target.quote)
}

// ready returns an error if the request fails, or if the template picks a result that is false, 0 or empty.
func (p *probe) ready(ctx context.Context, n *nodes.Node) error {
	response, values, err := p.send(ctx, n)
	if err != nil {
		return err
	}
	return p.template.CheckReady(response, values, p.target.quote)
}

func (p *probe) send(ctx context.Context, n *nodes.Node) (template.Response, template.Values, error) {
	r := p.target.newDirectRequester(n)
	defer func() { _ = r.Close() }()

	values := template.Values{"name": n.Name()}
	response, err := r.send(ctx, n, p.template, values, p.intent)
	return response, values, err
}

// respondsTo returns nil if a node responds to the first call of the workload's contract, which has no effect.
func (t *target) respondsTo(ctx context.Context, n *nodes.Node, client harness.Client) error {
	if err := listens(ctx, n); err != nil {
		return err
	}

	w := t.probeWorkload(n)
	_, err := w.Invoke(withoutEffect(ctx), client, w.Contract(reservedKey)[0].Call)
	if errors.Is(err, harness.ErrConditionFailed) || errors.Is(err, harness.ErrUnsupported) || errors.Is(err, harness.ErrMalformed) {
		return nil // the node responds, and the contract check explains what is wrong with the response
	}
	return err
}

// probeWorkload returns the workload whose contract provides the calls that test a node. That is the run's workload if possible,
// because a user's server may know no other operations.
func (t *target) probeWorkload(n *nodes.Node) harness.Workload {
	w := n.Cluster().Workload()
	if w.Contract == nil || w.Accepts != nil && t.protocol.Client != nil && w.Accepts(t.protocol.Client) != nil {
		return plainRegister
	}
	return w
}

// registerClient is a client that plainRegister can use.
type registerClient interface {
	Read(context.Context, string) (int64, bool, int64, error)
	Write(context.Context, string, int64) (int64, error)
}

func isRegister(client harness.Client) bool {
	_, is := client.(registerClient)
	return is
}

// plainRegister stands in for a workload that has no contract. A target does not import the workloads.
var plainRegister = harness.Workload{
	Name: "register",
	Contract: func(key string) []harness.Clause {
		return []harness.Clause{{Call: harness.Call{F: "read", Key: key}}, {Call: harness.Call{F: "write", Key: key, Value: int64(1)}}}
	},
	Invoke: func(ctx context.Context, client harness.Client, call harness.Call) (_ harness.Result, err error) {
		register, ok := client.(registerClient)
		value, writes := call.Value.(int64)
		switch {
		case !ok:
			err = harness.ErrUnsupported
		case writes:
			_, err = register.Write(ctx, call.Key, value)
		default:
			_, _, _, err = register.Read(ctx, call.Key)
		}
		return harness.Result{}, err
	},
}
