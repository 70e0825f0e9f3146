package raft

import (
	"flag"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/capsize-dev/capsize/harness"
)

// tuning is how the library is configured where that differs from the usual way. Zero means the usual value.
type tuning struct {
	election  time.Duration // after so long without a leader; the other time-outs change with it
	snapshots int           // a snapshot after so many entries
	kept      int           // entries that stay in the log after a snapshot
	message   int           // entries in one message
}

// settings are the flags of tuning, with the values worth a try.
var settings = []harness.Setting{
	{Name: "election", Doc: "election timeout", Values: []string{"400ms", "200ms", "100ms"}, AnyRuntime: true},
	{Name: "snapshots", Doc: "number of log entries between snapshots", Values: []string{"8", "60", "500"}, AnyRuntime: true},
	{Name: "kept", Doc: "number of entries kept in the log after a snapshot", Values: []string{"1", "10", "100"}, AnyRuntime: true},
	{Name: "message", Doc: "maximum number of log entries in one message", Values: []string{"1", "4"}, AnyRuntime: true},
}

// joinsSetting is no flag, because it changes how a simulated cluster is operated.
var joinsSetting = harness.Setting{
	Name: "joins", Doc: "a new member does not vote until it has caught up", Values: []string{"learner"},
}

func (t *tuning) flags(flags *flag.FlagSet) {
	flags.DurationVar(&t.election, settings[0].Name, heartbeatTimeout, settings[0].Doc)
	for i, value := range []*int{&t.snapshots, &t.kept, &t.message} {
		flags.IntVar(value, settings[1+i].Name, 0, settings[1+i].Doc)
	}
}

// tuned returns the flags of the service for a tuning.
func tuned(t harness.Tuning) (args []string) {
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if slices.ContainsFunc(settings, func(s harness.Setting) bool { return s.Name == name }) {
			args = append(args, "-"+name, t[name])
		}
	}
	return args
}

// libraryConfig returns the configuration that all nodes share.
func (t tuning) libraryConfig() *hraft.Config {
	config := hraft.DefaultConfig()
	config.HeartbeatTimeout = heartbeatTimeout
	config.ElectionTimeout = electionTimeout
	config.LeaderLeaseTimeout = leaseTimeout
	config.CommitTimeout = commitTimeout
	config.SnapshotInterval = snapshotInterval
	config.SnapshotThreshold = snapshotThreshold
	config.TrailingLogs = trailingLogs
	config.BatchApplyCh = true // the library takes a group of writes at once
	t.apply(config)
	return config
}

// overrides compares the configuration with the library's DefaultConfig. A field without an option has the library's name.
func (o options) overrides() []harness.Override {
	var all []harness.Override
	compare := func(name string, value, byDefault any) {
		if value != byDefault {
			all = append(all, harness.Override{Name: name, Value: fmt.Sprint(value), Default: fmt.Sprint(byDefault), Timeout: name == "election"})
		}
	}

	own := o.libraryConfig()
	library := hraft.DefaultConfig()
	compare("reads", o.reads, Consensus)
	compare("election", own.ElectionTimeout, library.ElectionTimeout) // HeartbeatTimeout is equal to it in both
	compare("LeaderLeaseTimeout", own.LeaderLeaseTimeout, library.LeaderLeaseTimeout)
	compare("CommitTimeout", own.CommitTimeout, library.CommitTimeout)
	compare("snapshots", own.SnapshotThreshold, library.SnapshotThreshold)
	compare("SnapshotInterval", own.SnapshotInterval, library.SnapshotInterval)
	compare("kept", own.TrailingLogs, library.TrailingLogs)
	compare("message", own.MaxAppendEntries, library.MaxAppendEntries)
	compare("BatchApplyCh", own.BatchApplyCh, library.BatchApplyCh)
	return all
}

// apply changes the configuration of the library.
func (t tuning) apply(c *hraft.Config) {
	for _, timeout := range []*time.Duration{&c.HeartbeatTimeout, &c.ElectionTimeout, &c.LeaderLeaseTimeout} {
		*timeout = t.scaled(*timeout)
	}
	if t.snapshots > 0 {
		c.SnapshotThreshold, c.SnapshotInterval = uint64(t.snapshots), oftenSnapshot
	}
	if t.kept > 0 {
		c.TrailingLogs = uint64(t.kept)
	}
	if t.message > 0 {
		c.MaxAppendEntries = t.message
	}
}

// scaled returns a time-out that fits to that of elections.
func (t tuning) scaled(usual time.Duration) time.Duration {
	return time.Duration(math.Round(float64(usual) * float64(t.election) / float64(heartbeatTimeout))) // the product can overflow an integer
}

// oftenSnapshot is how often a node looks whether there are enough entries for a snapshot, if it makes them more often than
// usual.
const oftenSnapshot = 200 * time.Millisecond
