package record

import (
	"time"

	"github.com/capsize-dev/capsize/harness/history"
)

// Answer is what a client had at some time.
type Answer uint8

// The answers of harness.Results.ClientTime.
const (
	NoAnswer Answer = iota
	RightAnswer
	WrongAnswer // or that of an acknowledged write that was lost
)

// Span is a part of a client's time, and the call that it belongs to.
type Span struct {
	From, To time.Duration
	Answer   Answer
	Call     *history.Pair
}

// RegionResult is the latency that the clients in one region saw before the first fault.
type RegionResult struct {
	Name  string   `json:"name"` // r1, r2, and so on
	Nodes []string `json:"nodes"`
	// Leader is set if the cluster had a single leader at that time, and it was in this region.
	Leader bool    `json:"leader,omitempty"`
	Reads  Latency `json:"reads"`
	Writes Latency `json:"writes"`
}

// Latency has quantiles of the latency of the answered calls of the load, in milliseconds. They are 0 if there were none.
type Latency struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

// Recovery is how long it took from the heal of a fault until the clients had, for a second, hardly less answers than
// before the first fault.
//
// That second is the first in which every node is in use, and the fraction of time with responses is within 5 percentage points of its
// earlier level. The resolution is 100 ms.
type Recovery struct {
	RecoveryMS *float64 `json:"recovery_ms"` // nil if it was not measured, or not over
	// UnrecoveredMS is how long it took at least, if the next fault or the end of the load came before it was over.
	UnrecoveredMS float64 `json:"unrecovered_ms,omitempty"`
}

// Sides has a share of the clients' time for the clients of the nodes that a fault hit, and for the others. It is nil
// for a side without clients.
type Sides struct {
	Hit    *float64 `json:"hit"`
	Others *float64 `json:"others"`
}

// FaultResult is one fault that was injected, skipped, or could not be injected: see State.
//
// NoAnswer is the fraction of the clients' time without a response within 300 ms, in which a blocked client counts for all of its wait.
// WrongAnswer is the fraction with incorrect responses, which include the acknowledgement of a write that was later lost. The fields
// that follow each of them have the same fraction for reads alone, and for all other operations.
type FaultResult struct {
	ID             int         `json:"id"`
	Lane           int         `json:"lane"`
	Step           int         `json:"step,omitempty"` // of a scenario, from 1
	Fault          string      `json:"fault"`
	Detail         string      `json:"detail"`
	State          string      `json:"state"`
	Nodes          []string    `json:"nodes"`
	Sides          [][]string  `json:"sides,omitempty"`
	OneWay         [][2]string `json:"one_way,omitempty"` // see harness.Injection
	StartMS        float64     `json:"start_ms"`          // when it was in place
	EndMS          *float64    `json:"end_ms"`            // when its heal began; nil if it was never healed
	TookEffect     bool        `json:"took_effect"`
	Evidence       string      `json:"evidence"`
	OpsOverlapping int         `json:"ops_overlapping"`
	Error          string      `json:"error,omitempty"`
	// Effects is what the fault did.
	Effects history.Effects `json:"effects"`
	// Sites says how often the fault acted at each call site of the server.
	Sites map[string]int `json:"sites,omitempty"`
	// Event is the event inside a node at which the fault came, if it has waited for one that occurred.
	Event string `json:"event,omitempty"`
	// SurvivingReplicas has the replicas that were in sync and stayed up during a power loss. With any, no [consistency.Exclusion] covers the fault.
	SurvivingReplicas []string `json:"surviving_replicas,omitempty"`
	// Served is about the time from StartMS to EndMS. It is what reports show.
	Served Served `json:"served,omitzero"`
	// The rest is about the time of the clients in that period, and Recovery about the time after it.
	NoAnswer       Sides `json:"no_answer"`
	NoAnswerReads  Sides `json:"no_answer_reads"`
	NoAnswerWrites Sides `json:"no_answer_writes"`
	WrongAnswer    Sides `json:"wrong_answer"`
	WrongReads     Sides `json:"wrong_answer_reads"`
	WrongWrites    Sides `json:"wrong_answer_writes"`
	// OthersWriteMS is the longest time in which no other node acknowledged a write; nil if that lasted until the heal.
	OthersWriteMS *float64 `json:"others_write_ms"`
	Recovery
}

// Served says who was served during a fault. Reads and Writes are the fractions of the time in which the nodes responded within 300 ms,
// correctly or not. They leave out the time in which nothing of the kind was tried, and are nil if that was all of it. A write counts only if
// it changed something, and a dequeue counts as a read.
type Served struct {
	Reads  Sides `json:"reads"`
	Writes Sides `json:"writes"`
	// SlowReads and SlowWrites are the further fractions in which the nodes responded slowly. Earlier releases did not record them.
	SlowReads  Sides `json:"slow_reads,omitzero"`
	SlowWrites Sides `json:"slow_writes,omitzero"`
	// StoppedMS is the total time in which the healthy nodes served no writes, not even slow ones. It is nil if they were sent none. In a
	// partial partition, all nodes count as healthy.
	StoppedMS *float64 `json:"stopped_ms"`
	// UntilHeal is true if the writes had stopped for longer than a usual failover when the fault was healed.
	UntilHeal bool `json:"stopped_until_heal,omitempty"`
	// Outage is nil if the nodes that the fault spared had no clients. Earlier releases did not record it.
	Outage *WriteOutage `json:"write_outage,omitempty"`
}

// WriteOutage is the longest time in which requests failed or waited, and no node that a fault spared acknowledged a write. Unlike
// [FaultResult].OthersWriteMS, it leaves out the time in which the clients sent nothing.
type WriteOutage struct {
	LengthMS  float64 `json:"length_ms"`
	UntilHeal bool    `json:"until_heal,omitempty"` // only the heal ended it
}

// LongOutage identifies the fault on a minority during which the healthy majority served no writes, or no operations of a kind that
// had worked before, for much longer than a failover takes. It does not affect the verdict, because a system need not survive every fault.
type LongOutage struct {
	Fault      int     `json:"fault"`       // the ID of a [FaultResult]
	FailoverMS float64 `json:"failover_ms"` // [RunInfo].ExpectedFailover
	// F is the function of the operations that stopped, such as "poll". It is "" if all writes stopped.
	F string `json:"f,omitempty"`
	// LengthMS and UntilHeal are like StoppedMS and UntilHeal of [Served], which are all that earlier releases recorded.
	LengthMS  float64 `json:"length_ms,omitempty"`
	UntilHeal bool    `json:"until_heal,omitempty"`
}

// RecoveryTest is the evidence for [consistency.Recovers]. Before the final reads, the load resumes until every node serves its clients as it did
// before, or until a deadline. Those operations are marked in the history; earlier releases left them out.
type RecoveryTest struct {
	End      time.Duration `json:"end_ns"` // relative to [RunInfo].Origin
	Attempts []Attempts    `json:"attempts"`
}

// Attempts summarizes the writes, or the reads, that were sent to one node.
type Attempts struct {
	Node   string `json:"node"`
	Writes bool   `json:"writes"`
	// F limits the summary to the operations with one function, such as "poll". Such a summary follows the one of all writes or reads,
	// in which F is "". Earlier releases recorded only those.
	F      string `json:"f,omitempty"`
	Served bool   `json:"served"` // a read succeeded, or a write changed something
	// Failures counts those since the last success. The first of them was invoked at FailingSince.
	Failures     int             `json:"failures,omitempty"`
	FailingSince time.Duration   `json:"failing_since_ns,omitempty"`
	LastFailure  FailedOperation `json:"last_failure,omitzero"`
}

// FailedOperation is an operation that a node did not serve.
type FailedOperation struct {
	F         string        `json:"f"`
	Key       string        `json:"key,omitempty"`
	End       time.Duration `json:"end_ns"`
	Error     string        `json:"error"`
	TimedOut  bool          `json:"timed_out,omitempty"`
	Malformed bool          `json:"malformed,omitempty"`
}
