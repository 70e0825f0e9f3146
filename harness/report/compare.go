package report

import (
	"github.com/capsize-dev/capsize/harness/report/internal/compare"
	"github.com/capsize-dev/capsize/harness/report/internal/run"
)

// Comparison is what several targets did under the same load and the same faults. The caller sets these fields:
//
//	Targets     []*Compared
//	Command     string  // to repeat it
//	Setting     string  // the load and the faults, in words
//	Require     string  // the requirements
//	For         string  // the use, such as locks
//	MaxOutageMS float64 // how soon the majority side must serve writes again; 0 means before the partition heals
//	Additions   []string // the commands that have extended it
//	File        string  // from which capsize compare reopens the comparison
//	Page        string  // where the page will be, for its links
//
// After the last run was added, call Finish. It summarizes and sorts the targets, and sets:
//
//	Answer  string   // the headline, which names the choice if there are requirements
//	Choices []Choice // the answer for each product
//
// These methods then write the comparison:
//
//	Text(io.Writer, TextOptions) error      // for the terminal: one screen, or with Full the evidence for each target
//	Tradeoffs(io.Writer, TextOptions) error // only what happened to the data of each setting, and who was served
//	HTML(io.Writer) error                   // one self-contained page
//	Markdown(io.Writer) error               // a table
type Comparison = compare.Comparison

// Compared is one target of a comparison. Shares are of the clients' time while the network was partitioned. All metrics are of the
// conclusive runs; a proven loss counts in any run.
//
// These fields describe the target:
//
//	Target, Summary string
//	Product         string                       // the same for all settings of one system; "" for a product by itself
//	Rung            int                          // its position in another target's ladder, from 1; 0 if no ladder added it
//	Weaker          bool                         // it was added as a weaker setting of another target
//	Overrides       []harness.Override           // the settings that differ from the vendor's defaults
//	Configuration   []harness.Snippet            // in the product's own syntax; nil if it is unknown or the default
//	Documented      map[string]string            // as in harness.About
//	KnownBugs       []harness.KnownBug           // as in harness.About
//	KnownViolations map[harness.Guarantee]string // as in harness.About
//	Conditions      string                       // how it was tested, as far as that differs from the other targets
//	Untested        []string                     // the faults of a use that it was not tested with
//	Errors          []string                     // why runs failed
//	Search          *Search                      // nil if the comparison had no search
//
// These methods add its runs, and say which further runs are worth making:
//
//	Add(Input)                     // a run with the comparison's own faults
//	AddTrial(Trial, Input)         // a further run, whose findings count against all requirements
//	AddFlatOut(Input)              // AddTrial with FlatOut
//	AddPowerCut(Input)             // AddTrial with PowerLoss
//	AddWrongClock(Input)           // AddTrial with ClockSkew
//	SkipTrial(Trial, string)       // notes that a further run was not made, and why
//	NeedsIdleAfterHeal() bool      // the runs had stale, wrong or lost results
//	NeedsVendorTimeouts() bool     // it kept the requirements with a changed timeout; finish the comparison first
//
// These fields are complete when the comparison is finished:
//
//	Correct           bool                   // it promises the required guarantees, and every run has kept them
//	Violated          bool                   // there is a counterexample
//	BrokePromise      bool                   // in any run
//	Available         *bool                  // it met the availability need; nil if no run measured that
//	Tradeoff          string                 // what happened to its data, who was served, and how long its write outage was
//	Finding, Source   string                 // what was lost or wrong, and the vendor's page about that, if there is one
//	Needs             map[string]bool        // requirements that were broken (false), or checked and promised (true)
//	Open, Unpromised  []string               // requirements that were not decided, and those that were kept but not promised
//	Bugs              []Bug                  // the known bugs that the tested version may have
//	Runs, BadRuns     int                    // all runs, and those with a wrong response or a lost write
//	LostWrites        int                    // runs with a lost write
//	CouldBeBad        float64                // the share of runs that could still be bad, with 95% confidence, if none was
//	Hollow            []string               // the reason of each inconclusive run
//	Acknowledged      int                    // writes, over all runs
//	Lost              int                    // how many of those were gone in the end
//	AtLeast           bool                   // more may have been lost
//	NoAnswer, Wrong   *float64               // shares of the time without a response, and with a wrong one
//	Reads, Writes     Calls
//	WriteP50          float64                // milliseconds, before the partition
//	Cost                                     // embedded
//	Metrics           map[string]Reading     // the numbers that the reports show, each from one run
//	Regions           []harness.RegionResult // the latencies in the run of the metric write_latency
//	Simulated         bool                   // the metrics come from simulation, so the reports omit the latencies
//	Equal             []string               // targets that the metrics cannot tell apart from this one
//	Versions          map[string]string
//	Folders           []string               // of the runs
//	Shown             string                 // the folder of the run that the picture is of
//	TrialFolders      map[Trial]string       // of the further runs
//	Settings          []string               // what the datastore of a Compose project has reported, as NAME=VALUE
//	FileDifferences   []string               // what the files of a Compose project have, but those of another lack
type Compared = compare.Compared

// Choice is the answer of a comparison for one product. Its fields are:
//
//	Product     string
//	Target      string // the cheapest correct setting, preferably one that met the availability need; "" if none was correct
//	Text        string // the trade-off and the caveats of the product's best setting
//	Recommended bool   // Target has also met the availability need, and has passed at least 30 simulated runs
type Choice = compare.Choice

// Calls is what happened to the reads or to the writes while the network was partitioned. Its fields are:
//
//	NoAnswer *float64      // share of the clients' time
//	Failed   *float64      // share of the calls
//	Answered harness.Sides // share of the time on each side with a response
//	Wrong    harness.Sides // share of the time on each side with a wrong response
type Calls = run.Calls

// Cost is what else a target of a comparison costs, besides responses during the partition. Times are in milliseconds. Its fields are:
//
//	WriteP99, ReadP99 float64  // before the partition; the median of the runs
//	OthersWriteMS     *float64 // until the majority side wrote again; nil if in most runs it did not during the partition
//	harness.Recovery           // embedded; after the heal
//	LostOverMS        float64  // the longest time from the first lost write of a run to its last
//	Aborted           float64  // share of all calls
//
// The rest is measured only for a use, in one more run each:
//
//	Rate       float64 // the throughput in ops/s, without pauses and faults
//	PowerCut   string  // the effect of a power loss of all nodes
//	WrongClock string  // the effect of a clock that is ahead
//	Restart    string  // the effect of crashes of the leader
type Cost = compare.Cost

// Reading is the value of a metric in one run. Its method String returns the text, followed by the detail in parentheses. Its fields are:
//
//	Text   string
//	Detail string // such as the 99th percentile beside a median
//	Folder string // the run's directory
type Reading = run.Reading

// Bug is a known bug that the version in a comparison is not known to have fixed. Its fields are as in harness.KnownBug:
//
//	Title, Page string
//	Guarantee   harness.Guarantee
//	Conditions  string
//	Versions    []string
//	Realism     harness.Realism
//	Caveat      string
type Bug = compare.Bug

// Search accounts for the simulated swarm runs of one target of a comparison. The seed of each run is in exactly one of its lists.
// Its fields are:
//
//	Passed          []uint64 // the run kept the requirements
//	Violated        []uint64
//	Inconclusive    []uint64
//	OtherViolations int      // runs that broke a promise that was not required, such as stays-up
//	Stopped         string   // why the search did not start, or ended early without a violation
//	Command         string   // repeats the runs
//	Image           string   // that was simulated; "" for a server that is installed or built from source
//
// Its methods are:
//
//	Add(harness.Results) bool // counts a run; if it returns true, keep the run and pass it to the target's AddTrial
//	Runs() int                // the number of runs, including the inconclusive ones
//	Lacks() int               // how many more runs must pass before the search supports a recommendation
type Search = compare.Search

// Trial is a kind of further run that a comparison makes after the partitions. It is a string, whose zero value stands for the
// comparison's own faults. Its method IsKnown reports whether this version of capsize has the kind of run.
type Trial = compare.Trial

// The further runs.
const (
	FlatOut   = compare.FlatOut   // no faults, and no pause between calls
	PowerLoss = compare.PowerLoss // of all nodes at once
	ClockSkew = compare.ClockSkew // the leader's clock is ahead
	Restart   = compare.Restart   // after a crash
	Swarm     = compare.Swarm     // a run that a [Search] has kept

	HungDisk         = compare.HungDisk         // the leader's disk hangs for much longer than a failover
	PartialPartition = compare.PartialPartition // for as long, the leader and a follower cannot reach each other
	VendorTimeouts   = compare.VendorTimeouts   // the partition again, without the timeouts that capsize has shortened
	IdleAfterHeal    = compare.IdleAfterHeal    // the partition again, with a load that ends at the heal, so that replicas can agree
)
