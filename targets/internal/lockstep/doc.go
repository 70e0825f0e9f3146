// Package lockstep runs unmodified servers in deterministic simulation.
//
// Each node is a real process: a Go server that was compiled with package guest, or a supervisor that traces other programs. This
// package is their coordinator. It runs inside the bubble of package virtualtime, and lets one node at a time take a step: whenever a node
// has input or a timer is due, the coordinator passes it the turn and blocks until the node is idle again. Nothing else runs meanwhile,
// so the seed determines everything.
//
// The coordinator is a nodes.Host, so a target's Spec and clients are the same as in the other runtimes. A node's sockets are
// connected to package simnet, and the changes to its disk are reported to package powerloss.
//
// The coordinator's own process must be deterministic too. It never starts a thread or waits on the runtime's poller, and what it
// allocates does not depend on process IDs or real time.
//
// The coordinator must run in user, mount and network namespaces of its own. It mounts each node's files there, so they disappear with
// it. A node is confined to its root directory, has no capabilities, and is killed when the coordinator exits.
package lockstep
