package containers

import (
	"context"
	"sync"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/node/childcrash"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// watchChildren reports the crashes below the main process of a container that has just started, until its output ends. The engine
// knows nothing about them, so they can be seen only if it shares this machine's kernel. That rules out Docker Desktop, and a capsize that
// runs in a container itself.
func (d *docker) watchChildren(ctx context.Context, id string, started *attachment) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		<-started.done
		cancel()
	}()

	out := d.outputOf(id)
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil || out == nil { // it has ended, or the cluster is lost
		return
	}

	c := seen.Container
	childcrash.WatchContainer(ctx, c.ID, c.State.Pid, func(crash childcrash.Crash) {
		crash.Log = out.log.ExplainCrash()
		d.childCrashes.report(nodes.Exit{Node: c.Config.Labels[labelNode], Process: c.Config.Labels[labelRole], ID: id, Child: &crash})
	})
}

// crashRelay passes the crashes of children to the caller of Watch. The zero value drops them.
type crashRelay struct {
	mu    sync.Mutex
	ended func(nodes.Exit)
}

// deliverTo passes the crashes to ended, until stop is called.
func (r *crashRelay) deliverTo(ended func(nodes.Exit)) (stop func()) {
	set := func(to func(nodes.Exit)) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.ended = to
	}
	set(ended)
	return func() { set(nil) }
}

func (r *crashRelay) report(e nodes.Exit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ended != nil {
		r.ended(e)
	}
}
