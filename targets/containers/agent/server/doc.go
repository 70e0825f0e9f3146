// Package server is the agent: the part of capsize that runs inside a node, and injects network faults there. [Serve] runs
// on Linux only, with CAP_NET_ADMIN as its only capability. Package agent is its client.
//
// The package imports only the clock and the disk of capsize, because the sandboxes run it in a small program of its own,
// cmd/capsize-node, that every capsize carries along. After a change, that program has to be made anew; a test of package
// images says how.
//
// The containers of a datastore share the network namespace of the agent, so their images need nothing special.
//
// The faults of a directed link are injected at the receiving node, in the prerouting hook, before connection
// tracking. Loopback traffic is never affected, and neither is what IPv6 does in place of ARP. All rules are in the nftables
// table "inet capsize". A change replaces its rules in one transaction, but keeps its counters and its hooks, in which
// packets may wait. The agent does not touch other tables, since Docker keeps the rules of its DNS in the same namespace.
//
//   - Drop, Refuse, loss and ClientsCut are rules of the table.
//   - Delay, jitter and rate are implemented in user space: a rule queues the packets (NFQUEUE), and the agent
//     releases each in order when it is due. tc and netem are not used: some kernels lack netem, and it shapes what
//     leaves an interface instead of what arrives from a peer. With both mechanisms, the same plan would mean
//     different things on different machines. The price is a message to this process and a verdict back for every
//     packet of a shaped link. A shaper holds at most 4096 packets and, with a rate limit, what the link transmits in
//     a second (but at least 128 kB); it drops further packets and counts them as lost. If the agent dies, packets
//     pass.
//   - Reset destroys the local sockets through inet_diag; the kernel then sends a reset to the other end.
//
// Counters are in bytes of IP packets, including headers. They start at zero with the agent and never decrease. The
// agents' own packets suffer the same faults but are not counted, so Held is evidence that the datastore was
// affected. Agents talk to each other on port 7071, with probes: datagrams that show whether a link lets packets through.
// Each goes to every address of a peer. Probes need no secret, because they only change which of them the agent reports.
// The datastore shares the network namespace, so it cannot use the port 7070, nor 7071 for UDP.
//
// Where no engine runs the programs of a node, the agent does: it starts, ends, pauses and limits them, and keeps what they
// write. It sees all processes of the node, and each program only its own.
//
// The agent asks the kernel for each feature when it starts, by a rule that no packet matches. Whether a fault then took
// effect is measured by the counters.
package server
