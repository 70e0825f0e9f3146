// Package containers is the container runtime: it runs clusters of real datastores in Docker and injects faults with
// the means of the engine and the kernel.
//
// A target is a [Spec]: data (an image, a command for each node, ports, a folder) and a few functions (is the node
// ready, which node leads, dial). [Target] makes it an entry of the catalogue; package targets/etcd is an example to
// copy. Package targets/nodes does what needs no containers. This package is its host in Docker:
//
//   - A node is a pod: a sandbox container, and one container for each process of the node. The processes join the
//     sandbox's network namespace, so they keep its address, name and published ports when they are killed,
//     restarted, paused or created anew (pod.go, process.go).
//   - The sandbox's image holds only a small program, the agent (package agent). It has the capability NET_ADMIN in its
//     own network namespace, no other capability, and a read-only file system. Its commands need a secret that only
//     this harness and the engine know.
//   - A node's data is on a volume, which [Node.Wipe] empties. If Env.DiskLimit is set, the volumes are in memory and
//     can be filled. With Env.DisksForget, one more container mounts a disk that can forget in each (disk.go).
//   - The harness connects only to 127.0.0.1, where the ports of clients and agents are published. If it runs in a
//     container itself, it joins the cluster's own network, on which the nodes reach each other. Pulling an image is the
//     only access to another host.
//   - Package images finds or pulls images, and makes those of the sandbox and of this program; package engine finds the engine.
//
// Nothing outlives a run. All objects in the engine carry the labels of their cluster, and Stop removes them in any
// state. If the harness crashes or is killed, the reaper, a separate process, removes them (clean.go); if the reaper
// was killed too, "capsize clean" does. Objects of a harness that still runs are never removed.
//
// After an outage, TCP's back-off would make the recovery longer by up to the length of the outage. On Linux 6.15 and
// later the back-off is limited to one second.
//
// One thing differs from a real outage: a published port accepts connections while its node is down, which is why
// [Node.DialPort] refuses to connect then.
package containers
