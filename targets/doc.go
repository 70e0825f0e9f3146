// Package targets lists the built-in systems under test. Its subdirectories hold those systems, and the ways to
// describe another.
//
// # Systems under test
//
// A target describes how to start one system in one configuration, and which guarantees that configuration promises.
// Other configurations of the same system (such as a different read mode) and planted bugs are separate targets.
//
//   - The datastores, such as etcd and redis, run real servers. Package targets/internal/builtin lists them.
//   - raft (a store built on hashicorp/raft) and lww (a last-writer-wins store) are compiled into capsize.
//
// A datastore declares its protocol once. A user's cluster of that datastore gets this protocol, and a built-in target
// adds a layout, as package internal/datastore describes. To add a datastore, write a package below this one and add a
// line to targets/internal/builtin. Any other target needs a line in [All] and, if its nodes are processes of the
// capsize binary, in [Services].
//
// # Describing a system
//
//   - program turns a plan's command, image, roles or Compose project into a target.
//   - nodes has the Spec that describes servers in Go, and runs such a cluster on any host.
//   - containers turns a Spec into a target, whose nodes run in Docker, in Linux namespaces or in deterministic
//     simulation.
//   - local runs Go services as child processes of the capsize binary, connected through TCP proxies.
//   - virtual runs Go services in deterministic simulation, all in one process.
//
// The hosts other than Docker are in internal/runtimes and internal/simulation. What runs on the nodes is in
// internal/node.
package targets
