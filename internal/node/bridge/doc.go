// Package bridge connects a Maelstrom node to the network. Such a node is a program that receives messages as JSON lines on its
// standard input, and sends them on its standard output.
//
// The bridge runs the program as its child, so a fault that pauses or kills a node affects both. It sends each message for another
// node to that node's bridge, over TCP. All other lines go to the harness, where the clients and the services are, and where invalid
// lines are reported. Package internal/clients/maelstrom is that side.
//
// This package is compiled into cmd/capsize-node, so it imports no other capsize package.
//
// Without faults, each message arrives once and in order. Faults affect messages as follows:
//   - A partition of less than about a second delays them. A longer one loses them in both directions, even if it is one-way, because TCP
//     needs acknowledgements. A long pause can lose messages for the same reason.
//   - The faults refuse and reset lose the messages in flight.
//   - The messages to a node that is down are lost.
//
// The heartbeats between bridges are ordinary traffic, so they count in the evidence of a fault.
package bridge
