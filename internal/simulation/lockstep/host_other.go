//go:build !linux || !(amd64 || arm64)

package lockstep

import (
	"context"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// New returns a host that refuses to start a cluster.
func New() nodes.Host { return unsupportedHost{} }

// unsupportedHost has only the methods that are called after Open has failed.
type unsupportedHost struct{ nodes.Host }

func (unsupportedHost) Open(context.Context, nodes.Job) (map[string]string, error) {
	return nil, advice.Refuse("Go servers can be simulated only on Linux, on amd64 or arm64").Tryf("use %s", remedy.Set("runtime", "containers"))
}

func (unsupportedHost) Explain(_ context.Context, err error) error { return err }

func (unsupportedHost) Close(context.Context) error { return nil }
