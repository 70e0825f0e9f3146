// Package bridge connects a Maelstrom node to the network. Such a node is a program that receives messages as JSON lines on its
// standard input, and sends them on its standard output.
//
// The bridge runs the program as its child, so a fault that pauses or kills a node affects both. It sends each message for another
// node to that node's bridge, over TCP. All other lines go to the harness, where the clients and the services are, and where invalid
// lines are reported. Package targets/program/internal/maelstrom is that side.
//
// This package is compiled into cmd/capsize-node, so it imports no other capsize package.
package bridge
