package containers

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/native"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Start starts a cluster of containers, as nodes.Start does.
func Start(ctx context.Context, env harness.Env, spec nodes.Spec) (harness.Cluster, error) {
	return nodes.Start(ctx, &docker{}, env, spec)
}

// Target is a harness.Target whose nodes are containers, or native ones if it has them and is asked to. Several targets
// may use the same datastore with other settings.
type Target struct {
	Title string // the name that users type: etcd, etcd/serializable
	Doc   harness.About
	Spec  nodes.Spec
	// Native says that the nodes can also run without containers, if the server is installed on this machine.
	Native bool
}

// Name returns the title.
func (t Target) Name() string { return t.Title }

// About returns the entry in the catalogue.
func (t Target) About() harness.About {
	about := t.Doc
	about.Prototype = t.Spec.Prototype
	about.Runtimes = []string{harness.ContainerRuntime}
	if t.Native {
		about.Runtimes = append(about.Runtimes, harness.NativeRuntime)
	}
	if about.Recommended.Nodes == 0 {
		about.Recommended.Nodes = t.Spec.Nodes
	}
	return about
}

// Installed returns nil if the nodes can be native ones on this machine, and otherwise why not.
func (t Target) Installed() error {
	if !t.Native {
		return fmt.Errorf("%s runs only in containers", t.Title)
	}
	return native.Installed(t.Spec)
}

// Start starts a cluster in the runtime of env and returns when it is ready.
func (t Target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	var host nodes.Host = &docker{}
	if env.Runtime == harness.NativeRuntime {
		host = native.New()
	}
	cluster, err := nodes.Start(ctx, host, env, t.Spec)
	if err != nil {
		return nil, fmt.Errorf("cannot start %s: %w", t.Title, err)
	}
	return cluster, nil
}
