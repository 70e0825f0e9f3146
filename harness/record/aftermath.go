package record

import "time"

// Aftermath is what capsize found out about a system after its faults, beside the responses in the history. Times are
// relative to [RunInfo].Origin.
type Aftermath struct {
	Relapses []Relapse `json:"relapses,omitempty"`
	// ReplicasDiffered is true if the final reads were repeated because the nodes disagreed, although the system
	// promises more than that they converge.
	ReplicasDiffered bool `json:"replicas_differed,omitempty"`
	// TurnsFrom is when capsize began to cut off nodes, so that each replica would lead while the final reads were
	// repeated. It is 0 if it did not.
	TurnsFrom time.Duration `json:"turns_from_ns,omitempty"`
	// Unexamined has the replicas that had no such turn. WhyUnexamined is a clause.
	Unexamined    []string `json:"unexamined,omitempty"`
	WhyUnexamined string   `json:"why_unexamined,omitempty"`
	// KeptOldAddress has the nodes that had reached those of the last move before it, and never did afterwards.
	KeptOldAddress []string `json:"kept_old_address,omitempty"`
}

// Relapse is something that had worked, and that kept failing from one time to another after the faults.
type Relapse struct {
	Node    string        `json:"node,omitempty"` // if it concerns one member
	Subject string        `json:"subject"`        // a clause: "n2 was still not ready"
	Error   string        `json:"error,omitempty"`
	Before  string        `json:"before"` // a clause: "n2 had been ready before the faults"
	Log     string        `json:"log,omitempty"`
	From    time.Duration `json:"from_ns"`
	To      time.Duration `json:"to_ns"`
}

// Period is a part of a run.
type Period struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
}

// IgnoredCondition is a conditional write whose condition was false, and whose value a read then returned.
type IgnoredCondition struct {
	Node     string `json:"node"`
	Breach   string `json:"breach"` // what the server did: "accepted a compare-and-set from an outdated value"
	Request  string `json:"request"`
	Response string `json:"response"`
}
