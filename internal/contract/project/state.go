package project

import "net/netip"

// Health is the result of a container's health checks.
type Health string

// The values of Health, as Docker spells them.
const (
	NoHealthCheck Health = ""
	IsStarting    Health = "starting"
	IsHealthy     Health = "healthy"
	IsUnhealthy   Health = "unhealthy"
)

// Observation is what a container is doing.
type Observation struct {
	HasExited bool // and its restart policy does not start it again
	ExitCode  int
	Restarts  int              // by that policy
	Listeners []netip.AddrPort // by port
	Ports     []int            // those of the Listeners that other machines can reach
	Contacted []string         // the nodes to which it has opened a connection
}
