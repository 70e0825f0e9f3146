// Package nodes describes the nodes of a datastore, and runs clusters of them wherever a [Host] can.
//
// A [Spec] is data (a command for each node, ports, a folder) and a few functions (is the node ready, which node leads,
// dial). [Start] makes a [Cluster] of it. The host makes the places of the nodes and the processes in them: with
// Docker in package targets/containers, in namespaces of Linux in targets/native. All else is here, the same for both:
//
//   - An agent in each node drops, rejects, loses or delays the packets that arrive there, and cuts clients off
//     (network.go).
//   - A node keeps its address, its name and its disk when its processes are killed, restarted, paused or created
//     anew (node.go, disk.go).
//   - Where only the leader serves, a router in each node takes its clients there (route.go).
//   - A cluster is ready when every node serves and a majority agrees on a leader (ready.go).
//   - The end of a process is an event of the run, and the logs are kept with it (watch.go, logs.go).
//
// Like in a real outage, names and addresses stay, open connections are not told about a cut, and TCP resends the
// lost packets when its timers expire.
package nodes
