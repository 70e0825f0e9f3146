// Package containers is the container runtime. It runs clusters of real datastores in Docker, and injects faults through Docker and
// the kernel.
//
// A [nodes.Spec] describes a cluster: its image, the command for each node, ports and data directory, and functions that check
// readiness, find the leader and create clients. [Target] turns a Spec into a harness.Target; package targets/etcd is a good example
// to copy. Package targets/nodes implements everything that is not specific to containers, and this package is its [nodes.Host] for
// Docker:
//
//   - A node is a pod that consists of a sandbox container and one container for each of the node's processes. The processes join the
//     sandbox's network namespace, so they keep their address, hostname and published ports when they are killed, restarted, paused
//     or recreated (pod.go, process.go).
//   - The sandbox image contains only a small program, the agent (package agent). Its file system is read-only unless nodes may move,
//     and it has only the capabilities that the run's faults need, such as NET_ADMIN in its own network namespace. Commands to
//     the agent require a secret that only the harness and Docker know.
//   - A node's data is on a volume, which [nodes.Node.Wipe] empties. If Env.DiskLimit is set, the volumes are in memory and can be
//     filled. If Env.DisksForget is set, an additional container for each node mounts a file system that simulates power loss
//     (disk.go), and the agent answers the processes' calls of sync(2) (syncs.go).
//   - The harness connects to a node's own address if the cluster's bridge is on its machine, or if it runs in a container itself and
//     has joined the cluster's network. Otherwise it connects to 127.0.0.1, where the client and agent ports are published
//     (addresses.go). It contacts another machine only to pull an image.
//   - Package images finds, pulls and builds images. Package engine finds the Docker engine.
//
// Nothing outlives a run. Every Docker object is labelled with its cluster, and Stop removes the objects whatever their state. If the
// harness crashes or is killed, a separate process called the reaper removes them (clean.go). If the reaper is killed too,
// "capsize clean" removes them. Objects that belong to a running harness are never removed.
//
// TCP's retransmission backoff can delay recovery after an outage by up to the length of the outage. On Linux 6.15 and later, the
// backoff is limited to one second.
//
// Unlike in a real outage, a published port accepts connections while its node is down. [nodes.Node.DialPort] therefore refuses to
// connect to a node that is down.
//
// No container sees the host's files, and only a service of a Compose project can gain privileges, as through
// sudo, and not while its disk can forget. A node can reach only its cluster.
package containers
