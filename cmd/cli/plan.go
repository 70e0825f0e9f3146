package cli

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/shell"
)

// requireUsage describes the flag --require.
const requireUsage = "what you need, with commas between: guarantees (capsize list guarantees), available=99%, " +
	"recovery=5s, p99=50ms, or nothing"

// planFlags is a plan that is made from flags.
type planFlags struct{ *plans.Plan }

// bind defines the flags of a plan, with its values as their defaults. In this order, they are part of a command.
func (p planFlags) bind(flags *pflag.FlagSet) {
	flags.StringVarP(&p.Workload, "workload", "w", p.Workload,
		"what the clients do, such as register, append, set or list-append (default: what the target recommends)")
	flags.StringVar(&p.Nemesis, "nemesis", p.Nemesis,
		`faults, as in "partition,kill" (one lane, in turn) or "kill:one + pause:leader" (two lanes), swarm (drawn from the seed), or none`)
	flags.IntVarP(&p.Nodes, "nodes", "n", p.Nodes, "how many nodes (default 5)")
	flags.StringVarP(&p.Concurrency, "concurrency", "c", p.Concurrency,
		"how many clients: a number, or 2n for twice the nodes (default 2n)")
	flags.Float64Var(&p.Rate, "rate", p.Rate,
		"calls per second, spread evenly over the clients; 0: each client calls as soon as it has its answer")
	flags.IntVar(&p.Keys, "keys", p.Keys, "how many keys are in use at once (default: the workload's choice)")
	flags.DurationVar(&p.TimeLimit, "time-limit", p.TimeLimit, "how long the clients make calls (default 30s)")
	flags.DurationVar(&p.OpTimeout, "op-timeout", p.OpTimeout, "how long one call may take (default 5s)")
	flags.DurationVar(&p.Interval, "interval", p.Interval, "from one fault to the next, about (default 5s)")
	flags.DurationVar(&p.FaultDuration, "fault-duration", p.FaultDuration, "how long a fault lasts, about (default 3s)")
	flags.StringVar(&p.Require, "require", p.Require, requireUsage)
	flags.StringVar(&p.Runtime, "runtime", p.Runtime,
		"where the nodes run: local (processes of this machine), containers, native (Linux namespaces, with the servers that are "+
			"installed here), or virtual (simulated, in virtual time). Datastores are native if they can be")
	flags.StringVar(&p.Tuning, "tuning", p.Tuning,
		"settings of a simulated cluster, such as disks=30ms,links=5ms, or none (default: a swarm draws them)")
	flags.StringVar(&p.Image, "image", p.Image, "the image of the target's containers, instead of its own; PROCESS=IMAGE for one of their processes")
	serverFlags(p).bind(flags)
	flags.DurationVar(&p.StartTimeout, "start-timeout", p.StartTimeout,
		"how long the cluster may take to be ready (default 1m; in containers 5m, which covers pulling images)")
	flags.StringVar(&p.ScheduleFile, "schedule", p.ScheduleFile,
		"strike as this file says: a run's faults.jsonl, or a list of {at, for, fault}")
	flags.Var(seedFlag{&p.Seed}, "seed", "fixes the calls and the schedule (default: drawn, and printed)")
	flags.BoolVar(&p.FailFast, "fail-fast", p.FailFast, "stop at the first violation; of many runs, make no more")
}

type seedFlag struct{ seed **uint64 }

func (f seedFlag) String() string {
	if f.seed == nil || *f.seed == nil {
		return ""
	}
	return strconv.FormatUint(**f.seed, 10)
}

func (f seedFlag) Set(text string) error {
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return fmt.Errorf("a seed is a number from 0 to %d", uint64(math.MaxUint64))
	}
	*f.seed = &seed
	return nil
}

func (seedFlag) Type() string { return "number" }

// remember records which flags were given, so that --rate 0 overrides a recommended rate.
func (p planFlags) remember(flags *pflag.FlagSet) {
	p.Given = make(map[string]bool)
	flags.Visit(func(f *pflag.Flag) { p.Given[strings.ReplaceAll(f.Name, "-", "_")] = true })
}

// commandFor returns the command line that runs the plan again. It has only the flags that differ from usual, the plan
// for the target without any flags. If the schedule comes from a plan file, the command runs that file, and if it comes
// from nowhere, the plan that the run leaves in its folder.
func commandFor(p, usual plans.Plan) string {
	what := p.Target
	if p.Schedule != nil {
		what = p.File
	}
	if what == "" {
		return report.ReproCommand
	}
	usual.Seed = nil // it is always part of the command
	if p.ScheduleFile != "" {
		usual.Nemesis = "" // the file stands for it
	}
	var always map[string]bool
	if p.IsSwarm() {
		always = p.Given // the seed may have drawn the same by chance
	}
	command, flags := "capsize run "+shell.Path(what), changedFlags(planFlags{&p}, planFlags{&usual}, always)
	if p.Schedule != nil {
		command += allowing(usual)
	}
	if !slices.Equal(p.Run, usual.Run) {
		flags += afterDash(p)
	}
	return command + flags
}

// changedFlags returns the flags whose values differ from the usual ones, as they are typed, and those for the keys
// that are always part of the command.
func changedFlags(options, usual interface{ bind(*pflag.FlagSet) }, always map[string]bool) string {
	var flags, others pflag.FlagSet
	options.bind(&flags)
	usual.bind(&others)
	flags.SortFlags = false
	text := ""
	flags.VisitAll(func(f *pflag.Flag) {
		value := f.DefValue
		if value == others.Lookup(f.Name).DefValue && !always[strings.ReplaceAll(f.Name, "-", "_")] {
			return
		}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			for _, item := range list.GetSlice() {
				text += " --" + f.Name + " " + report.Quoted(item)
			}
			return
		}
		text += " --" + f.Name
		switch f.Value.Type() {
		case "bool":
			text += strings.TrimSuffix("="+value, "=true")
		case "duration":
			d, _ := time.ParseDuration(value)
			text += " " + plans.Short(d)
		default:
			text += " " + report.Quoted(value)
		}
	})
	return text
}
