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
//
// # The simulated machine
//
// A node has one processor. Locks, channel operations, I/O and clock readings take a little virtual time in a Go server, and other
// computation takes none. A goroutine that computes for 5 CPU seconds without any of these is an unsimulated event. Under a supervisor,
// the limit is 10 CPU seconds without a system call. A thread may spin there until another one changes a variable, if its loop repeats
// exactly within about 1,000 instructions.
//
// A node's default route leads nowhere, but lets a server find its own address. A TCP connection to an outside address fails with
// ENETUNREACH, and datagrams to such an address are dropped. A partition drops datagrams, whereas TCP data waits for a retransmission. A
// kill closes the node's connections. After a power loss, its peers find out only by a timeout or a later reset.
//
// A node can write to its disk, and to /tmp and /dev/shm, which are in memory. A Go server sees only those files of the host that its
// command names or its plan shows. It has no /sys, and of /proc only /proc/self/exe.
//
// A kill loses no writes. A power loss keeps only what Linux guarantees, and nothing becomes durable merely because time passes. The
// setting journal=ordered is more forgiving than ext4, where an fdatasync that only overwrites data does not commit the journal. A
// finding that disappears with that setting may therefore still affect ext4.
package lockstep
