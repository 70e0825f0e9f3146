package cli

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/shell"
)

// requireUsage describes the flag --require.
const requireUsage = "comma-separated `LIST` of requirements. " +
	`A requirement is either a guarantee (see "capsize list guarantees") or a performance limit, such as available=99%, ` +
	`recovery=5s or p99=50ms. If you need no guarantees, pass the value "nothing"`

// planFlags is a plan that is made from flags.
type planFlags struct{ *plans.Plan }

// bind defines the flags of a plan, with its values as their defaults. In this order, they are part of a command.
func (p planFlags) bind(flags *pflag.FlagSet) {
	flags.StringVarP(&p.Workload, "workload", "w", p.Workload,
		"`NAME` of the workload that the clients run, such as register, append, set or list-append "+
			"(default: the target's recommended workload)")
	flags.StringArrayVar(&p.Without, "without", p.Without,
		"leave `OPERATION` out of the workload; the register workloads can run without cas (compare-and-set)")
	flags.StringVar(&p.Nemesis, "nemesis", p.Nemesis,
		"`FAULTS` to inject: "+`a fault name, a combination of faults, or "none". `+
			`Faults that are separated by commas take turns, as in "partition,kill". `+
			`Faults that are joined by "+" are injected independently and can overlap, as in "kill:one + pause:leader". `+
			`The value "swarm" chooses a random mix of faults for each seed`)
	flags.IntVarP(&p.Nodes, "nodes", "n", p.Nodes,
		"number of nodes in the cluster (default 5; "+
			"for your own server, 3 if it uses node placeholders or --speaks maelstrom, and 1 otherwise)")
	flags.StringVar(&p.Regions, "regions", p.Regions,
		"place the nodes in regions, given as `SIZES:RTT`. For example, 2+2+1:70ms is five nodes in three regions, "+
			`with a round-trip time of 70ms between any two regions; "none" means no regions`)
	flags.StringVarP(&p.Concurrency, "concurrency", "c", p.Concurrency,
		"number of concurrent clients, such as 10; 2n means two clients per node (default 2n)")
	flags.Float64Var(&p.Rate, "rate", p.Rate,
		"total operations per second, divided evenly among the clients; 0 means no limit")
	flags.IntVar(&p.Keys, "keys", p.Keys, "number of keys in use at a time (default: depends on the workload)")
	flags.DurationVar(&p.TimeLimit, "time-limit", p.TimeLimit, "how long the clients run the workload (default 30s)")
	flags.DurationVar(&p.OpTimeout, "op-timeout", p.OpTimeout, "timeout for each operation (default 5s)")
	flags.DurationVar(&p.Interval, "interval", p.Interval, "average time between faults (default 5s)")
	flags.DurationVar(&p.FaultDuration, "fault-duration", p.FaultDuration, "average duration of each fault (default 3s)")
	flags.BoolVar(&p.Retention, "retention", p.Retention,
		"accept that the servers discard old log records by themselves, so that a subscription may start later than requested; "+
			"needs etcd or --client")
	flags.BoolVar(&p.Precreate, "precreate", p.Precreate,
		"create the queues of RabbitMQ or NATS before the load instead of on first use; needs --rate")
	flags.StringVar(&p.Require, "require", p.Require, requireUsage)
	flags.StringVar(&p.Runtime, "runtime", p.Runtime,
		`where the nodes run: "local" for child processes, "containers" for Docker, "native" for Linux namespaces, `+
			`or "virtual" for deterministic simulation. The native runtime uses servers that are installed on this machine, `+
			`or that capsize builds. `+
			`Datastores use the native runtime by default if it is available`)
	flags.StringArrayVar(&p.Options, "option", p.Options,
		"set an option of a built-in server, as `NAME=VALUE` in the server's own spelling, such as snapshot-count=100 (repeatable). "+
			"It replaces the value that capsize or --tuning would set")
	flags.StringVar(&p.Tuning, "tuning", p.Tuning,
		"tuning `PARAMETERS`, "+`such as "snapshots=10" or, in simulation, "disks=30ms,links=5ms"; "none" means no tuning; `+
			"a swarm chooses them from the seed unless you set this flag")
	flags.StringVar(&p.Image, "image", p.Image,
		"container `IMAGE` to use instead of the target's default. "+
			"If a node runs several processes, use PROCESS=IMAGE to change the image of one process")
	flags.StringVar(&p.UpgradeTo, "upgrade-to", p.UpgradeTo,
		"upgrade the nodes one at a time to `VERSION` during the run. For a built-in target, give a version or an image. "+
			`For your own server, give a git revision or module version of a "go run" command, a tag of its image, another program, or a whole command`)
	flags.StringVar(&p.UpgradeFrom, "upgrade-from", p.UpgradeFrom,
		"start the nodes of a \"go run\" command at the git `REVISION`, and upgrade them to your working tree or to --upgrade-to")
	flags.StringArrayVar(&p.Admin, "admin", p.Admin,
		"define an operator's command of your server for the faults admin and interrupt, as `NAME=REQUEST` with a request template or a "+
			"shell command (repeatable), such as 'compact=POST /compact'")
	serverFlags(p).bind(flags)
	flags.DurationVar(&p.StartTimeout, "start-timeout", p.StartTimeout,
		"how long to wait for the cluster to become ready (default 1m; 5m with containers, to allow for pulling images)")
	flags.StringVar(&p.ScheduleFile, "schedule", p.ScheduleFile,
		"inject faults according to the schedule in `FILE`. "+
			`The file can be the faults.jsonl of an earlier run, or a YAML list of entries with the keys "at", "for" and "fault"`)
	flags.Var(seedFlag{&p.Seed}, "seed",
		"random seed that determines the operations and the fault schedule (default: chosen at random and printed)")
	flags.BoolVar(&p.FailFast, "fail-fast", p.FailFast, "stop at the first violation; with --runs, also skip the remaining runs")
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
		return fmt.Errorf("must be an integer from 0 to %d", uint64(math.MaxUint64))
	}
	*f.seed = &seed
	return nil
}

func (seedFlag) Type() string { return "number" }

// remember records which flags were given, so that --rate 0 overrides a recommended rate.
func (p planFlags) remember(flags *pflag.FlagSet) {
	p.Given = make(map[string]bool)
	flags.Visit(func(f *pflag.Flag) { p.Given[keyOfFlag(f.Name)] = true })
}

// keyOfFlag returns the key of a plan that a flag sets. A flag that is repeated for each item of a list has a singular name.
func keyOfFlag(name string) string {
	if name == "call" || name == "header" || name == "file" || name == "option" {
		return name + "s"
	}
	return strings.ReplaceAll(name, "-", "_")
}

// maxInlineFiles is how many bytes of files a command line carries.
const maxInlineFiles = 200

// needsFile reports whether flags cannot describe the server of a plan, or only at a length that nobody would paste.
func needsFile(p plans.Plan) bool {
	return len(p.Roles) > 0 || len(strings.Join(p.Files, "")) > maxInlineFiles
}

// commandFor returns the command line that runs the plan again. It has only the flags that differ from usual, the plan
// for the target without any flags. If the schedule or a server that [needsFile] comes from a plan file, the command runs that file,
// and if it comes from nowhere, the plan that the run leaves in its folder.
func commandFor(p, usual plans.Plan) string {
	what, fromFile := p.Target, p.Schedule != nil || needsFile(p)
	if fromFile {
		what = p.File
	}
	if what != "" && p.Schedule == nil && fromFile {
		file, err := plans.Read(p.File)
		if err != nil { // a plan for many runs cannot be run
			return report.ReproCommand
		}
		file.Target = p.Target
		usual = file.Under(usual)
	}
	if what == "" || len(strings.Join(added(p.Files, usual.Files), "")) > maxInlineFiles {
		return report.ReproCommand
	}

	if fromFile { // these flags add to what the file has
		p.Calls, usual.Calls = added(p.Calls, usual.Calls), nil
		p.Headers, usual.Headers = added(p.Headers, usual.Headers), nil
		p.Admin, usual.Admin = added(p.Admin, usual.Admin), nil
		p.Files, usual.Files = added(p.Files, usual.Files), nil
		p.Env, usual.Env = added(p.Env, usual.Env), nil
		p.Options, usual.Options = optionsBeyondFile(p), nil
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
	if fromFile {
		command += allowing(usual)
	}
	if !slices.Equal(p.Run, usual.Run) {
		flags += afterDash(p)
	}
	return command + flags
}

// optionsBeyondFile returns the options of a complete plan that its file does not set.
func optionsBeyondFile(p plans.Plan) []string {
	file, _ := plans.Read(p.File) // if it is unreadable, every option is needed
	_, inName := harness.SplitOptions(file.Target)
	inFile, _ := harness.ParseOptions(slices.Concat(inName, file.Options))
	return added(harness.OptionsIn(p.Target).Pairs(), inFile.Pairs())
}

// added returns the items that base does not have.
func added(items, base []string) []string {
	return slices.DeleteFunc(slices.Clone(items), func(item string) bool { return slices.Contains(base, item) })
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
		if value == others.Lookup(f.Name).DefValue && !always[keyOfFlag(f.Name)] {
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
