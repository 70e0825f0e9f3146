// Package local is the local runtime. It runs a cluster on the host, and needs no root privileges, no Docker, and no software other
// than the running binary.
//
// Each node is a child process that runs the same binary. Call [Main] first in main or TestMain. In a child process, Main runs a
// [Service]; in any other process, it returns immediately. [Start] creates a [Cluster] of [Node]s from a [Spec]:
//
//   - A node is killed with SIGKILL and restarts with the data that it left behind. On systems that support it, a node is paused with
//     SIGSTOP. Its data is in a temporary directory, which Stop removes.
//   - Every directed link between two nodes runs through a proxy in the harness process. Each node gets its own address for each
//     peer, so the proxy knows both ends of a connection. A link {From, To} carries all bytes from From to To, whichever node opened
//     the connection. Partitioning the link therefore blocks the requests on connections that From opened, and the responses on
//     connections that To opened. Blocked bytes are not lost: they are delivered when the link heals, like packets that TCP
//     retransmits. During a partition, the proxy accepts new connections but forwards nothing, because it cannot imitate an
//     unanswered handshake. If the dialing node gives up before the link heals, its data is never delivered.
//   - Clients connect directly to a node, so partitions between nodes do not affect their connections.
//
// Nothing outlives the harness. On Linux, the kernel kills child processes when their parent dies, even if they are paused. On every
// system, an additional child process called the reaper reads from a pipe to the harness. When the pipe closes, the reaper kills the
// remaining processes and removes their data. Each node also exits when its own pipe to the harness closes.
//
// Each time a node starts, it listens on a port that the kernel chooses and reports that port, so two clusters cannot collide. Every
// connection identifies its cluster; see [Membership].
package local
