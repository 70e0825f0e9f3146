// Package pacing has the times of paced faults, which both the run and the planner of the standard faults need.
package pacing

import "time"

const (
	// Rest is how long a cluster serves its clients before a fault, and after the last one.
	Rest = 2 * time.Second
	// Observation is how long a cluster serves its clients during a fault, once it has reacted.
	Observation = 3 * time.Second
)
