package raft

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/local"
)

// Reads is where a read is answered from.
type Reads string

// The settings of reads.
const (
	// Consensus reads are linearizable: the leader answers, after a majority has confirmed that it still leads.
	Consensus Reads = "consensus"
	// LeaderReads are answered from the leader's own state while it believes that it leads.
	LeaderReads Reads = "leader"
	// LocalReads are answered by every node from its own state.
	LocalReads Reads = "local"
)

// options are the flags of a node.
type options struct {
	local.Membership
	reads Reads
	bugs  bugs
	// joined is how often the node was removed and joined again. Then it begins as no member and waits until the members add it.
	joined int
	// asPublished does without what keeps this target clear of known bugs of the library: see transport.SetHeartbeatHandler,
	// sink.Close, limitCommit and skipCovered.
	asPublished bool
	tuning
}

func parseOptions(args []string) (options, error) {
	o := options{reads: Consensus}
	flags := flag.NewFlagSet("raft", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // the caller prints the error
	o.Flags(flags)
	flags.Func("reads", "how reads are served: consensus, leader or local", func(text string) error {
		switch o.reads = Reads(text); o.reads {
		case Consensus, LeaderReads, LocalReads:
			return nil
		default:
			return fmt.Errorf("unknown read mode %q: must be consensus, leader or local", text)
		}
	})
	flags.Func("bug", "name of the planted bug to enable", func(text string) (err error) {
		o.bugs, err = parseBug(text)
		return err
	})
	o.tuning.flags(flags)
	flags.BoolVar(&o.asPublished, "as-published", false, "disable the workarounds for known bugs in hashicorp/raft")
	flags.IntVar(&o.joined, "joined", 0, "number of times the node has rejoined; if positive, the node waits to be added as a member")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if flags.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	return o, o.Validate()
}

// optionNames are the flags that users can set as options. The others belong to the harness, or select another target.
func optionNames() []string {
	names := []string{"reads"}
	for _, s := range settings {
		names = append(names, s.Name)
	}
	return names
}

// configured is a target with options. Like the settings, such as raft/reads=leader, they are flags of the service.
type configured struct {
	target
	options record.Options
}

// WithOptions returns the target with more flags for its nodes.
func (t target) WithOptions(options record.Options) (harness.Target, error) {
	for _, name := range options.Names() {
		if !slices.Contains(optionNames(), name) {
			return nil, advice.Refuse("unknown option %q of %s%s", name, t.name, prose.DidYouMean(name, optionNames())).
				Try("use one of: " + strings.Join(optionNames(), ", "))
		}
		if count, err := strconv.Atoi(options[name]); err == nil && count < 1 { // the service would use its default instead
			return nil, advice.Refuse("invalid option %s=%s of %s: must be positive", name, options[name], t.name)
		}
		t.args = append(slices.Clip(t.args), "-"+name+"="+options[name])
		if _, err := t.nodeOptions(); err != nil {
			return nil, advice.Refuse("cannot set the option %s of %s: %w", name, t.name, err)
		}
	}

	if reads, isSet := options["reads"]; isSet && t.about.Bug == "" {
		t.about.Promises = promisesFor(Reads(reads))
	}
	t.name = options.After(t.name)
	return configured{t, options}, nil
}

// nodeOptions parses the target's flags as a node would.
func (t target) nodeOptions() (options, error) {
	anyNode := local.Membership{Cluster: simulatedID, Node: "n1", Data: "/", Listen: simulatedPort}
	return parseOptions(slices.Concat(anyNode.Args(), t.args))
}

// promisesFor returns the promises of the setting that serves reads in this way.
func promisesFor(reads Reads) []harness.Guarantee {
	name := Service + "/reads=" + string(reads)
	if reads == Consensus {
		name = Service
	}
	setting, _ := prose.Find("target", name, Targets(), harness.Target.Name) // there is one for each valid value
	return harness.AboutOf(setting).Promises
}

// Start leaves out the tuning parameters that options replace.
func (c configured) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	env.Tuning = maps.Clone(env.Tuning)
	for name := range c.options {
		delete(env.Tuning, name)
	}
	return c.target.Start(ctx, env)
}

// TunedArgs returns the arguments of the service with a tuning, which options replace.
func (t target) TunedArgs(tuning harness.Tuning) []string {
	return slices.Concat(tuned(tuning), t.args)
}

// The timing. An election starts when a follower has not heard of the leader for one to two heartbeatTimeouts, so a
// lost leader is replaced in one to two seconds, and five nodes that share two busy cores do not depose each other.
const (
	heartbeatTimeout = 800 * time.Millisecond
	electionTimeout  = 800 * time.Millisecond
	leaseTimeout     = 600 * time.Millisecond // after which a leader without a majority steps down
	commitTimeout    = 25 * time.Millisecond  // after which an idle leader tells followers what was committed
	rpcTimeout       = 2 * time.Second
)

// Snapshots are frequent enough that a run of half a minute has some, and that a node which was down for long needs one
// to catch up.
const (
	snapshotInterval  = 3 * time.Second
	snapshotThreshold = 2000
	trailingLogs      = 1000
)

// How long a node waits.
const (
	defaultTTL    = 10 * time.Second       // for the outcome of a request without a deadline
	leaderWait    = 200 * time.Millisecond // for a leader to become known
	minorityAfter = time.Second            // see bugs.splitBrain
	leaseTooLong  = 5 * time.Second        // see bugs.longLease
	resubmit      = 20 * time.Millisecond  // see bugs.doubleApply
)
