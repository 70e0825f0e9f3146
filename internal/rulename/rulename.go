// Package rulename has the names of the coverage rules that other packages tell apart. results.json stores them, so they never change.
package rulename

// The rules that a run does not meet if it was too weak to find a violation.
const (
	EnoughOperations = "every type of operation succeeded often enough"
	EveryNode        = "every node served requests"
	SomeFault        = "a fault took effect"
	EveryFault       = "every fault took effect"
	// Detected ends the name of the rule for each kind of violation that is planted to measure the detection power.
	Detected = " would have been detected"
)

// The rules about the failures of an application's services. Their details include the remedy.
const (
	DependencyNoticed = "a request noticed the fault of a dependency"
	SurvivalTested    = "a request that must survive a failure was tested"
)

// The rules that a run does not meet if the system did not recover.
const (
	Recovered      = "the cluster recovered before the final reads"
	AvailableAtEnd = "the system was available at the end of the run"
	EveryKey       = "every key with an acknowledged write was read after the load"
)

// EveryStep is the rule that a run does not meet if one of its steps could not be done.
const EveryStep = "every step of the test was done"
