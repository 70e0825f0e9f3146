// Package agent sends commands to the agents on a cluster's nodes. An agent injects network faults on its node. Package server
// implements the agent and explains how the faults work.
//
// A [Client] runs on any operating system, and connects to a port that is published on 127.0.0.1. Other nodes can also reach the
// agent's port, so every command carries the secret from [TokenVariable]. The client first sends the addresses of the node's peers
// ([Config]). For each change, it then sends the complete list of active faults ([State]), so Apply(State{}) heals every fault.
package agent
