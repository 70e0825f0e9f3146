package nodes

import "github.com/capsize-dev/capsize/harness"

// Faults find what a node can do by type assertions. A lost method would therefore compile, and silently remove a fault.
var (
	_ processCapabilities   = part{}
	_ processCapabilities   = child{}
	_ nodeCapabilities      = (*Node)(nil)
	_ simulatedCapabilities = simulatedNode{}
)

type processCapabilities interface {
	harness.Node
	harness.RoleMember
	harness.Killer
	harness.Stopper
	harness.Pauser
	harness.ProcessInspector
}

type diskCapabilities interface {
	harness.DiskDamager
	harness.DiskFailer
	harness.DiskFiller
	harness.DiskForgetter
	harness.DiskHanger
	harness.DiskWiper
	harness.RefusalCounter
	DiscardedNothing() bool
}

type nodeCapabilities interface {
	processCapabilities
	diskCapabilities
	harness.Administrable
	harness.ClockShifter
	harness.Commander
	harness.Divisible
	harness.MovableNode
	harness.PowerSwitch
	harness.ResourceLimiter
	harness.Upgrader
	CanPause() error
	IsFounder() bool
	Cluster() *Cluster
}

type simulatedCapabilities interface {
	nodeCapabilities
	harness.Breakpointer
	harness.Staller
	LostEntries() int
}
