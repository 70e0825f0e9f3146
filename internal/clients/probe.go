package clients

import (
	"context"
	"errors"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// respondsTo returns nil if a node responds to the first call of the workload's contract, which has no effect.
func (cl *Clients) respondsTo(ctx context.Context, n *nodes.Node, client harness.Client) error {
	if err := Listens(ctx, n); err != nil {
		return err
	}

	w := cl.probeWorkload(n)
	_, err := w.Invoke(withoutEffect(ctx), client, w.Contract(ReservedKey)[0].Call)
	if errors.Is(err, harness.ErrConditionFailed) || errors.Is(err, harness.ErrUnsupported) || errors.Is(err, harness.ErrMalformed) {
		return nil // the node responds, and the contract check explains what is wrong with the response
	}
	if errors.Is(err, harness.ErrRateLimited) {
		return nil
	}
	return err
}

// probeWorkload returns the workload whose contract provides the calls that test a node. That is the run's workload if possible,
// because a user's server may know no other operations.
func (cl *Clients) probeWorkload(n *nodes.Node) harness.Workload {
	w := n.Cluster().Workload()
	if w.Contract == nil || w.Accepts != nil && cl.protocol.Client != nil && w.Accepts(cl.protocol.Client) != nil {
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

// Listens returns nil if a node accepts connections on the clients' port.
func Listens(ctx context.Context, n *nodes.Node) error {
	conn, err := n.DialPort(ctx, n.Cluster().Ports()[0])
	if err != nil {
		return err
	}
	return conn.Close()
}
