package harness

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
	"github.com/capsize-dev/capsize/internal/remedy"
)

// ResultsSchema names the shape of results.json.
const ResultsSchema = "capsize.results/3"

// ErrOtherResults is wrapped by the error of [ReadResults] if the results have the format of another version.
var ErrOtherResults = errors.New("the file was written by a different version of capsize")

// ReadResults reads results.json of a run. It refuses those of earlier versions, because their verdict meant something
// else: [Open] and [Judge] say what the run shows. `capsize check --save` replaces them.
func ReadResults(folder store.Folder) (Results, error) {
	var file storedResults
	err := folder.ReadJSON(store.ResultsFile, &file)
	res := file.current()
	if err != nil && (res.Schema == "" || res.Schema == ResultsSchema) { // others may have values of other types
		return Results{}, err
	}
	if res.Schema != ResultsSchema {
		return Results{}, fmt.Errorf("%s has schema %q, expected %q: %w; recheck the run with %s",
			folder.Path(store.ResultsFile), res.Schema, ResultsSchema, ErrOtherResults, cmdline.New("check", folder.Dir).Enable("save"))
	}
	res.Dir = folder.Dir
	return res, nil
}

// Results is the content of results.json: the verdict on a run, and everything that the reports show except the history
// itself. Times are in milliseconds since the start of the load. A pointer is nil if there is no such time.
type Results struct {
	Schema   string   `json:"schema"`
	Run      string   `json:"run"` // the run's folder name, or the file that was checked
	Target   string   `json:"target"`
	Options  Options  `json:"options,omitempty"` // those in Target
	Workload string   `json:"workload"`
	Seed     uint64   `json:"seed"`
	Verdict  Validity `json:"verdict"`
	Reason   string   `json:"reason"` // one sentence
	// Inconclusive says which coverage rule the run did not meet, if Reason says no more than that the run is inconclusive. With the
	// verdict Allowed, it says why the run is inconclusive apart from its findings.
	Inconclusive string `json:"inconclusive,omitempty"`
	// Promises is what the target promises, and Require what the user required besides.
	Promises   []Guarantee `json:"promises"`
	Exclusions []Exclusion `json:"exclusions,omitempty"`          // faults that the promises do not cover
	ByDefault  bool        `json:"promises_by_default,omitempty"` // nobody said what the program promises
	Require    Needs       `json:"require,omitzero"`
	Missed     []string    `json:"missed,omitempty"` // the required figures that were not reached, such as recovery=5s
	// LeftOut has the operations of the workload that the run did not use. The verdict says nothing about them.
	LeftOut Omissions `json:"left_out,omitempty"`
	// NeverInjected has the faults that were scheduled only after the time limit, and the standard faults that the host does not
	// support. The verdict says nothing about them.
	NeverInjected []string `json:"never_injected,omitempty"`
	// Vacuous is true if the run could not have found a violation. Coverage says what was missing.
	Vacuous     bool `json:"vacuous"`
	Interrupted bool `json:"interrupted"`
	// Unfinished is true if the run is still going on, or if its process was killed.
	Unfinished bool      `json:"unfinished,omitempty"`
	Error      string    `json:"error,omitempty"` // why the run itself failed
	ErrorKind  ErrorKind `json:"error_kind"`      // written even if empty: only earlier releases leave it out
	// ErrorParts is Error as data, which reports word for their reader. Its type is not part of the API.
	ErrorParts  remedy.Text `json:"error_parts,omitempty"`
	Bounded     string      `json:"bounded"`     // for how long the clients had no answer, in a sentence or two
	Observable  string      `json:"observable"`  // which errors and wrong answers the clients got
	Recoverable string      `json:"recoverable"` // how soon the cluster was as available as before
	Checks      []Check     `json:"checks"`
	// Findings are what went wrong: first what breaks a promise or a requirement, and of that, lost data. In a run, the earliest
	// comes first otherwise. Reports and commands are about the first.
	Findings   []Finding           `json:"findings"`
	Ops        OpCounts            `json:"ops"`
	Accounting Accounting          `json:"accounting,omitzero"`
	Kinds      map[string]OpCounts `json:"kinds"`     // by function
	NotMade    int                 `json:"not_made"`  // at a fixed rate: calls that fell due while their client waited
	Available  *float64            `json:"available"` // share of the clients' time with an answer, from the first fault on
	Recovery                       // the longest after a fault
	Latency
	Faults     []FaultResult  `json:"faults"`
	Coverage   []CoverageRule `json:"coverage"`
	Reached    []string       `json:"reached,omitempty"` // the places that the service marks and got to
	Power                     // which violations the run would have noticed
	Nodes      []string       `json:"nodes"`
	DurationMS float64        `json:"duration_ms"` // the time of the last event
	Notes      []string       `json:"notes,omitempty"`
	Repro      string         `json:"repro"` // a command to paste
	Dir        string         `json:"-"`     // the run's folder on this machine
	// UnreliableTiming says why timeouts and latencies are inconclusive, for example because the host was overloaded.
	UnreliableTiming string `json:"unreliable_timing,omitempty"`
	// Phrases describe the operations in reports, by function. Only earlier versions stored results without them.
	Phrases map[string]Phrase `json:"phrases,omitzero"`
	// Unsimulated lists what nodes did that the simulator cannot reproduce. The same action of several nodes is listed once.
	Unsimulated []Event `json:"unsimulated,omitempty"`
	// AdviceParts has the advice in Reason and Notes as data, like ErrorParts.
	AdviceParts []remedy.Text `json:"advice_parts,omitempty"`
	// Unconfirmed holds the findings that an Unsimulated event puts in doubt. The simulator may have caused them, so they make the
	// verdict Unknown, unless an earlier finding is a violation.
	Unconfirmed []Finding `json:"unconfirmed,omitempty"`
	// Threads is set if a valid run has not covered all the ways in which the server's threads can interleave.
	Threads ThreadLimit `json:"threads,omitzero"`
	// Upgrades has an entry for each node that was to be upgraded.
	Upgrades []NodeUpgrade `json:"upgrades,omitempty"`
	// Regions has an entry for each region, if the nodes were placed in regions.
	Regions []RegionResult `json:"regions,omitempty"`
	// Failover is "observed" if other nodes took over during some fault. It is "none" if they never did, although a fault on a minority
	// stopped their writes. Otherwise it is empty.
	Failover string `json:"failover,omitempty"`
	// LongOutage is nil unless a fault on a minority stopped the healthy majority.
	LongOutage *LongOutage `json:"long_outage,omitempty"`
	// JournalReplay is set if a finding followed a simulated power loss.
	JournalReplay JournalReplay `json:"journal_replay,omitzero"`
	// Divergence is that of [RunInfo].
	Divergence string `json:"divergence,omitempty"`
	// Spread is nil unless the target is an [Application].
	Spread *FailureSpread `json:"spread,omitempty"`
	// Invariants are those of [RunInfo]: the checks of a plan.
	Invariants []InvariantResult `json:"invariants,omitempty"`
	// Recorded is the history that was checked; nil if the results were read from disk.
	Recorded *Recorded `json:"-"`
}

// Check is the verdict of one checker.
type Check struct {
	Name       string                 `json:"name"`
	Verdict    Validity               `json:"verdict"`               // about Guarantee
	Guarantee  Guarantee              `json:"guarantee,omitempty"`   // the strongest that the checker decides
	Weaker     map[Guarantee]Validity `json:"weaker,omitempty"`      // what an invalid history still has
	WhyUnknown map[Guarantee]string   `json:"why_unknown,omitempty"` // why a weaker guarantee was not decided
	Reason     string                 `json:"reason"`
	Ops        int                    `json:"ops"`
	Keys       int                    `json:"keys"`
	Undecided  []string               `json:"undecided,omitempty"`
	TooWeak    bool                   `json:"too_weak,omitempty"` // see [Verdict]
	DurationMS float64                `json:"duration_ms"`
	Stats      map[string]any         `json:"stats,omitempty"`
}

// Finding is an [Anomaly] in results.json: something that went wrong, how often, and whether it was allowed.
type Finding struct {
	Name      string      `json:"name"`
	Guarantee Guarantee   `json:"guarantee"` // the weakest guarantee that it breaks
	Also      []Guarantee `json:"also,omitempty"`
	Promised  bool        `json:"promised"`           // whether it breaks something that the target promises
	Required  bool        `json:"required"`           // whether it breaks something that the user required
	Excluded  *Exclusion  `json:"excluded,omitempty"` // the excluded fault that explains it, so that it breaks no promise
	Summary   string      `json:"summary"`            // "6 of 369 reads were stale, by up to 1.3 s"
	Count     int         `json:"count"`
	AtLeast   bool        `json:"at_least,omitempty"` // there may be more than Count
	Of        int         `json:"of,omitempty"`       // how many operations could have been wrong in this way
	Wrong     []int       `json:"wrong,omitempty"`    // the index in history.jsonl of each wrong operation
	Proofs    []Proof     `json:"proofs,omitempty"`   // of the wrong operations; of MaxProofs from all over the run if there are more
	StaleMS   float64     `json:"stale_ms,omitempty"`
	// Erased is true if a fault that erased the disks of a majority explains it. It then breaks neither a promise nor a requirement.
	Erased bool `json:"erased,omitempty"`
	// Rank is the position of the finding by severity, from 0. Unlike the order in time, it seldom differs between the runs of one bug.
	Rank int `json:"rank,omitempty"`
	// The rest shows one example. At is when that was complete, or 0 if it has no such time.
	At          time.Duration `json:"at_ns,omitempty"`
	Check       string        `json:"check"`
	Key         string        `json:"key"`
	Explanation string        `json:"explanation"`
	Focus       Focus         `json:"focus,omitzero"`
	Impossible  int           `json:"impossible"` // the Index of one of Ops, or -1
	Ops         []OpResult    `json:"ops"`        // the operations that prove it, in the order of their invocations
	Faults      []int         `json:"faults"`     // the ids of the faults that were active meanwhile
	// Events are what else happened to the nodes, from a second before the first of Ops to the end of the last.
	Events []Event `json:"events,omitempty"`
	Log    string  `json:"log,omitempty"` // of a crash: what the node wrote about it, with the stack
	// Crash tells crashes and logged failures apart. It has the message, without names and numbers, and the place in the code.
	Crash string `json:"crash,omitempty"`
	// FormerCrash is the Crash of earlier releases, if that differs. Plans may accept the crash by it.
	FormerCrash string `json:"former_crash,omitempty"`
	// StayedDown is true if a node did not run again after this crash.
	StayedDown bool `json:"stayed_down,omitempty"`
	// KnownBug is set by [Results.RecognizeBugs].
	KnownBug BugReference `json:"known_bug,omitzero"`
}

// OpResult is one operation of a violation.
type OpResult struct {
	Index    int          `json:"index"`         // the index of the invocation in history.jsonl
	End      int          `json:"end,omitempty"` // the index of the completion; 0 if it never returned
	Process  int          `json:"process"`
	Node     string       `json:"node,omitempty"`
	F        string       `json:"f"`
	Key      string       `json:"key,omitempty"`
	Input    any          `json:"input"`
	Output   any          `json:"output"`
	Outcome  history.Type `json:"outcome"`
	CallMS   float64      `json:"call_ms"`
	ReturnMS *float64     `json:"return_ms"` // nil if it never returned
	Revision int64        `json:"revision,omitempty"`
	Error    string       `json:"error,omitempty"`
	// Access is what the operation does with the data. It is zero in the results of earlier releases.
	Access history.Access `json:"access,omitempty"`
	// Routed is true if Node is only where the client ran: see [About].Routed.
	Routed bool `json:"routed,omitempty"`
}

// Endpoint returns where the operation entered the cluster.
func (op OpResult) Endpoint() history.Endpoint {
	return history.Endpoint{Node: op.Node, Routed: op.Routed}
}

// OpResultOf returns a recorded operation as results.json has it.
func OpResultOf(p history.Pair) OpResult {
	op := OpResult{
		Index: p.Index, Process: p.Process, Node: p.Node, F: p.F, Key: p.Key, Input: p.Input, Output: p.Output,
		Outcome: p.Outcome, CallMS: milliseconds(p.Call), Revision: p.Revision, Error: p.Error, Access: p.Access(), Routed: p.Routed,
	}
	if p.Returned() {
		op.End, op.ReturnMS = p.End, new(milliseconds(p.Return))
	}
	return op
}

// OpCounts counts operations by outcome. Total is the sum of OK, Fail and Info. ConditionFailed counts those of Fail to
// which the system answered that a condition does not hold, Aborted those that it gave up because of a conflict, and
// Abandoned those that the client aborted on purpose. Hung counts those of Info whose client ignored its deadline.
type OpCounts struct {
	Total           int `json:"total"`
	OK              int `json:"ok"`
	Fail            int `json:"fail"`
	ConditionFailed int `json:"unmet"`
	Aborted         int `json:"aborted,omitempty"`
	Abandoned       int `json:"abandoned,omitempty"`
	Info            int `json:"info"`
	Hung            int `json:"hung"`
}

// Latency has quantiles of the latency of the answered calls of the load, in milliseconds. They are 0 if there were none.
type Latency struct {
	P50 float64 `json:"p50_ms"`
	P99 float64 `json:"p99_ms"`
	Max float64 `json:"max_ms"`
}

// Recovery is how long it took from the heal of a fault until the clients had, for a second, hardly less answers than
// before the first fault.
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
type FaultResult struct {
	ID             int         `json:"id"`
	Lane           int         `json:"lane"`
	Fault          string      `json:"fault"`
	Detail         string      `json:"detail"`
	State          string      `json:"state"`
	Nodes          []string    `json:"nodes"`
	Sides          [][]string  `json:"sides,omitempty"`
	OneWay         [][2]string `json:"one_way,omitempty"` // see [Injection]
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
	// SurvivingReplicas has the replicas that were in sync and stayed up during a power loss. With any, no [Exclusion] covers the fault.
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

// CoverageRule is a condition that a run must meet for a valid verdict to mean anything.
type CoverageRule struct {
	Rule   string `json:"rule"` // "every kind of operation succeeded"
	Met    bool   `json:"met"`
	Detail string `json:"detail"` // the evidence, or what was missing
}

// Save writes results.json into the run's folder and makes latest point to it.
func (res *Results) Save(folder store.Folder) error {
	res.Dir = folder.Dir
	if err := folder.WriteJSON(store.ResultsFile, res); err != nil {
		return err
	}
	return folder.Point(res.Verdict == Invalid)
}

// ErrorKind classifies the error of a failed run, so that reports can give advice without parsing its text. It is empty for
// any other error.
type ErrorKind string

// The kinds of errors.
const (
	ErrorDiskFull ErrorKind = "disk-full" // the disk that holds the run directory is full
	ErrorRefused  ErrorKind = "refused"   // the error wraps [ErrRefused]
	ErrorWithLog  ErrorKind = "with-log"  // the error quotes a node's log, which shows the cause
)

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

// never is later than the end of any run.
const never = 100 * 365 * 24 * time.Hour

// advise records advice as data, and returns its text for the reason or a note.
func (res *Results) advise(format string, args ...any) string {
	advice := remedy.Textf(format, args...)
	if !slices.ContainsFunc(res.AdviceParts, func(other remedy.Text) bool { return other.String() == advice.String() }) {
		res.AdviceParts = append(res.AdviceParts, advice)
	}
	return advice.String()
}
