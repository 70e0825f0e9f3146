// Package lockstep runs unmodified Go servers in deterministic simulation.
package lockstep

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Settings are the tuning parameters of every server in simulation.
var Settings []harness.Setting

// New returns a host for one cluster, whose nodes run the executable at Env.Server.
func New() nodes.Host { return nil }
