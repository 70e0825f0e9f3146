// Package nodes describes the nodes of a datastore, and runs clusters of those nodes on any [Host].
//
// A [Spec] contains the command for each node, its ports and its data directory, and functions that check readiness, find the leader
// and create clients. [Start] creates a [Cluster] from a Spec. A Host creates each node's sandbox and the processes in it. Package
// targets/containers implements a Host with Docker, and package internal/runtimes/native one with Linux
// namespaces. This package implements the behavior that both runtimes share:
//
//   - An agent on each node drops, rejects or delays incoming packets, and can partition the node from its clients (network.go).
//   - A node keeps its address, name and disk when its processes are killed, restarted, paused or recreated (node.go, disk.go).
//   - If only the leader serves requests, a router on each node forwards that node's clients to the leader (route.go).
//   - A cluster is ready when every node serves requests and a majority agrees on a leader (ready.go).
//   - Every process exit is recorded as an event, and the logs are saved in the run directory (watch.go, logs.go).
//
// A [Node] holds parts, each with its own state and methods: its storage (disk.go), its logs (logs.go) and the surveys of
// its files (files.go), a supervisor for servers that exit until they can join (join.go), and for a Compose project's
// container its lifecycle, restart policy and health checks. capabilities.go lists what faults may ask of a node.
//
// [StartRoles] runs several Specs on one Host and in one network, such as an application and its database. Each [Role] is a Cluster of
// its own, and a cluster without roles is a single role (role.go, deployment.go).
//
// As in a real outage, names and addresses do not change, open connections are not notified of a partition, and TCP retransmits lost
// packets when its timers expire.
package nodes
