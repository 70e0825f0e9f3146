// Package runtimename translates between the name of a runtime that users see, and the one that files store.
//
// They differ only for the simulation. Its stored name is part of the names of nightly tests and of released formats, so it cannot change.
// Users may still type it.
package runtimename

const (
	// Simulation is what users see.
	Simulation = "simulation"
	// StoredSimulation is its name in files.
	StoredSimulation = "virtual"
)

// Shown returns the name that users see.
func Shown(stored string) string {
	if stored == StoredSimulation {
		return Simulation
	}
	return stored
}

// Stored returns the stored name for either name.
func Stored(typed string) string {
	if typed == Simulation {
		return StoredSimulation
	}
	return typed
}
