package containers

import (
	"context"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Examination says what this machine can do as a host for clusters of containers.
type Examination struct {
	Engine             *engine.Engine    // closed, but its description can be read
	Sandbox            time.Duration     // how long it took to start a sandbox, with all preparations
	Network, Processes map[string]string // see nodes.Examination; Network also has "names", for DNS in a Compose project
	// BackoffLimited reports whether TCP's back-off is limited to a second in the sandboxes. If not, an established
	// connection may carry no data for as long again as an outage lasted.
	BackoffLimited bool
}

// Examine starts a node that does nothing, injects every fault into it, and removes everything again. The Engine is
// nil if Docker could not be reached; the error then says why and what to do.
func Examine(ctx context.Context, env harness.Env) (found Examination, err error) {
	d := &examinedDocker{docker: &docker{}}
	seen, err := nodes.Examine(ctx, d, env)
	found = Examination{Sandbox: seen.Start, Network: seen.Network, Processes: seen.Processes}
	if d.conn != nil {
		found.Engine, found.BackoffLimited = d.conn.engine, d.backoffCanBeLimited()
	}
	if err == nil {
		found.Network["names"] = d.namesFailure
	}
	return found, err
}

// examinedDocker also examines the resolver, which only a Compose project needs.
type examinedDocker struct {
	*docker
	namesFailure string
}

func (d *examinedDocker) MakeNode(ctx context.Context, node string) (nodes.Place, error) {
	made, err := d.docker.MakeNode(ctx, node)
	if err != nil {
		return made, err
	}
	if err := d.checkResolver(ctx, made.Sandbox); err != nil {
		d.namesFailure = err.Error()
	}
	return made, nil
}
