// Package server implements the agent, which runs inside a node and injects network faults there. [Serve] runs only on Linux, with
// CAP_NET_ADMIN and CAP_NET_RAW as its only capabilities. Package agent is the client.
//
// The agent is compiled into cmd/capsize-node, which should stay small and quick to build. It therefore imports only the capsize
// packages clock, damage, disconnect, disk and nodelog.
//
// A datastore's containers share the agent's network namespace, so their images need no special tools.
//
// Faults on a directed link are injected at the receiving node, in the prerouting hook, before connection tracking. Loopback traffic
// and IPv6 neighbor discovery are never affected. All rules are in the nftables table "inet capsize". A change replaces the rules in
// one transaction, but keeps the table's counters and its hooks, where packets may be queued. The agent does not touch other tables,
// because Docker keeps its DNS rules in the same namespace.
//
//   - Drop, Refuse, packet loss, ClientsCut and ResponsesCut are nftables rules.
//   - Delay, jitter and rate limits are implemented in user space. A rule queues the packets (NFQUEUE), and the agent releases them
//     in order when they are due. The agent does not use tc and netem, because some kernels lack netem, and because netem shapes
//     outgoing traffic rather than the traffic that arrives from a peer. Supporting both mechanisms would make the same plan behave
//     differently on different hosts. The cost is one round trip between the kernel and the agent for every packet on a shaped link.
//     A shaper queues at most 4096 packets. With a rate limit, it also queues at most one second of traffic or 128 kB, whichever is
//     larger. It drops further packets and counts them as lost. If the agent dies, packets are delivered without delay.
//   - Reset destroys the local sockets through inet_diag, and the kernel then sends a TCP reset to the other end.
//   - Disconnect queues the segments that the node's listeners send to peers. The agent rewrites some of them into a FIN with half of the
//     data, or into an RST, and then destroys the local socket. It is the only fault of a link that the sending node injects.
//
// Counters measure bytes of IP packets, including headers. They are zero when the agent starts and never decrease. The agents' own
// packets are subject to the same faults but are not counted, so Held is evidence that a fault affected the datastore.
//
// Agents send each other probes on port 7071. A probe is a datagram that tests whether a link delivers packets, and it is sent to
// every address of a peer. Probes need no secret, because a probe affects only the agent's list of received probes. Because the
// datastore shares the network namespace, it cannot use port 7070 or UDP port 7071.
//
// In the native runtime, the agent also starts, stops, pauses and limits the node's programs, and stores their output. The agent can
// see all of the node's processes, while each program can see only its own.
//
// At startup, the agent tests each kernel feature by installing a rule that matches no packets. The counters later show whether a
// fault actually took effect.
package server
