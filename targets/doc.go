// Package targets lists the built-in systems under test. Its subdirectories hold three kinds of packages.
//
// # Systems under test
//
// A target describes how to start one system in one configuration, and which guarantees that configuration promises. Other
// configurations of the same system (such as a different read mode) and planted bugs are separate targets.
//
//   - The datastores, such as etcd and redis, run real servers. Package internal/builtin lists them. The SQL datastores share package
//     sqlclient.
//   - raft (a store built on hashicorp/raft) and lww (a last-writer-wins store) are compiled into capsize.
//   - program turns a user's server command or Compose project into a target.
//
// A datastore declares its protocol once, with an internal/product.Family. A user's cluster of that datastore gets this protocol, and a
// built-in target adds an internal/datastore.Layout. To add a datastore, write a package below this one and add a line to
// internal/builtin. Any other target needs a line in [All] and, if its nodes are processes of the capsize binary, in [Services].
//
// # Runtimes
//
// A runtime decides where nodes run and how faults are injected into them.
//
//   - local runs nodes as child processes of the capsize binary, connected through TCP proxies.
//   - native runs installed servers in Linux namespaces.
//   - containers runs servers in Docker.
//   - virtual runs Go services in a deterministic simulation, all in one process.
//   - internal/lockstep runs unmodified Go servers in that simulation, one process for each node. Its supervisor runs programs in any
//     other language there.
//
// Package nodes contains what native, containers and lockstep share, including the Spec that describes a cluster. Both simulations use
// the network in internal/simnet. Package internal/gobuild compiles the servers that are given as Go packages.
//
// # Code that runs inside nodes
//
// These packages are compiled into cmd/capsize-node, a small program that runs on every native or container node.
//
//   - containers/agent/server is the agent, which injects faults on its node. Package containers/agent is its client.
//   - containers/agent/clock skews the wall clock of other processes.
//   - native/disk is a file system that simulates power loss.
//   - native/hub sets up the namespaces of native nodes.
//   - nodes/router forwards client connections to the leader.
//   - program/spawner starts a user's client processes.
//   - The module's internal/deploy/bridge carries the messages of a Maelstrom node. Package program/internal/maelstrom has its clients.
//
// Package internal/nodeprogram finds or builds that program, and the module's internal/deploy/nodemain lists its services.
//
// A simulated node has no such program. Package internal/lockstep/guest is compiled into its server instead.
package targets
