// Package node is the directory of what is compiled into cmd/capsize-node, the small program that runs on every native
// or container node. It has no code of its own. Its packages import little, so that the program builds quickly from the
// source that capsize embeds.
//
// nodemain starts one of the program's services. In the order of a node's life:
//
//  1. hub creates the namespaces of a native node, rootfs enters its image, and resolver serves the names of its peers.
//  2. disk is the file system that can lose unsynced writes.
//  3. server is the agent, which injects the faults. It skews clocks with clock and corrupts files with damage.
//     childcrash and survey observe the server's processes and files for it.
//  4. router forwards clients to the leader, spawner starts a user's client programs, and bridge connects a Maelstrom
//     node.
//
// A simulated node has no such program. Package internal/simulation/guest is compiled into its server instead.
package node
