package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/planflags"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// helpTopic is a page of the help that is not about one command. It ends with the flags of the group that has its name.
type helpTopic struct {
	name    plankey.Group
	summary string
	text    string
}

// The topics that have no flags.
const (
	commandsTopic = "commands"
	planTopic     = "plan"
	verdictsTopic = "verdicts"
)

var helpTopics = []helpTopic{
	{commandsTopic, "every command", "These are all commands of capsize."},
	{plankey.OwnServer, "your server's command, build, files and environment", `To test your own server, put the command that
starts it after "--", or under "run" in a plan; capsize init writes one. This needs Linux. The command runs once on each node, which
has its own IP address and disk. The server must stay in the foreground and listen on 0.0.0.0. These placeholders work:

  {name}, {number}, {ip}  the node's name, number and IP address
  {all:TEXT}              TEXT repeated for every node, comma-separated
  {others:TEXT}           TEXT repeated for every other node, comma-separated
  {all-spaced:TEXT}       like {all:TEXT}, but as separate arguments
  {others-spaced:TEXT}    like {others:TEXT}, but as separate arguments
  {founder:TEXT}          TEXT on the first node (n1), and nothing on the others
  {joiners:TEXT}          TEXT on every node except n1
  {added:TEXT}            TEXT on a node that add_member has added
  {data}                  the node's data directory
  {here}                  your current directory
  {env:NAME}              the environment variable NAME, which is kept secret

With {founder:TEXT} or {joiners:TEXT}, the nodes first start one after another, so that each can join the cluster.

If the command is "go run [BUILD FLAGS] PACKAGE [ARGUMENTS]", capsize builds the server itself, and can also run it in containers.
PACKAGE is a directory, .go files, an import path or PATH@VERSION.`},
	{plankey.Requests, "its port, protocol, request templates and client", `Name your server's protocol with --speaks, describe its
requests with --call, or supply a client with --client. capsize contract tests any of these. In a plan, templates look like this:

  calls:
    read: GET /items/{key} -> .value
    write: 'PUT /items/{key} {"value": {value}}'
  empty_if: ^404`},
	{plankey.Workload, "what the clients do, and how many there are", `A workload defines the clients' operations and how they are
checked. capsize list workloads describes each one.`},
	{plankey.Faults, "which faults are injected, and when", `Faults that are separated by commas take turns, as in "partition,kill".
Faults that are joined by "+" can overlap, as in "kill:one + pause:leader". "swarm" lets each seed choose a mix. capsize list faults
describes each fault and the nodes that it can select.`},
	{plankey.Cluster, "runtimes, regions, versions and options", `A built-in target's name can end with a version and with options
for its server, as in postgres@16 or etcd@3.5.2,snapshot-count=100. Most datastores run natively if they are installed, and
otherwise in containers.

With --runtime simulation, the network, disks, clock and scheduling are simulated, so a seed repeats its run exactly. With --runs, each
seed then also chooses the faults and the other values that you did not set.`},
	{plankey.Run, "many runs, bisecting, the checker, and exit codes", `Each run is stored in its own directory under --out. With real
processes, the seed determines the operations and the faults, but not the timing. With --runs and --json, the key "totals" counts
the outcomes and lists each run that was not valid.

` + exitCodesHelp},
	{planTopic, "the keys of a plan", `A plan is a YAML file that describes a test, such as capsize.yaml. Most keys have a flag of the same
name, with dashes instead of underscores, which overrides the plan. The topic of each group below describes those flags.`},
	{verdictsTopic, "verdicts and exit codes", `A run is valid if it could have shown a violation, and showed none. It is a violation if it broke
a promised or required guarantee. An anomaly that breaks neither is named instead, as in DATA LOST. Any other run is unknown, and says what it
lacked. capsize explain RUN ends with the rules that decided the verdict.

` + exitCodesHelp},
}

const exitCodesHelp = `Exit codes:

  0    valid
  1    a promised or required guarantee was violated
  2    usage error
  3    unknown: the run was inconclusive, or the check could not decide
  4    the run itself failed, for example because a node did not start
  5    correct, but a required availability, recovery time or latency was missed
  6    anomalies were found, but they break no promised guarantee; use --require
       to state which guarantees you need
  130  interrupted`

func topicNames() []string {
	return slice.Map(helpTopics, func(t helpTopic) string { return string(t.name) })
}

// topicsOf returns the topics that have rare flags of a command.
func topicsOf(c *cobra.Command) []helpTopic {
	hasRare := map[plankey.Group]bool{}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if planflags.IsRare(f) {
			hasRare[planflags.GroupOf(f)] = true
		}
	})
	return slices.DeleteFunc(slices.Clone(helpTopics), func(t helpTopic) bool { return !hasRare[t.name] })
}

func topicList(topics []helpTopic) string {
	return strings.Join(slice.Map(topics, func(t helpTopic) string { return fmt.Sprintf("  %-10s  %s", t.name, t.summary) }), "\n")
}

func (t helpTopic) render(root *cobra.Command) string {
	text := folded(layout.Advice(t.text), helpWidth)
	switch t.name {
	case commandsTopic:
		return text + "\n\n" + allCommands(root)
	case planTopic:
		return text + "\n\n" + allKeys()
	case verdictsTopic:
		return text
	}
	run, _, _ := root.Find([]string{"run"})
	return text + "\n\nFlags:\n" + flagList(run.LocalFlags(), func(f *pflag.Flag) bool { return planflags.GroupOf(f) == t.name })
}

// allKeys lists the keys of a plan for one run, by the groups of their flags.
func allKeys() string {
	names := map[plankey.Group][]string{}
	for _, key := range plans.Declarations() {
		names[key.Group] = append(names[key.Group], key.Name)
	}

	var lines []string
	for _, group := range append(slices.Clone(plankey.Groups), "") {
		if len(names[group]) > 0 {
			lead := fmt.Sprintf("  %-10s  ", cmp.Or(group, "no flag"))
			lines = append(lines, console.Hanging(lead, strings.Join(names[group], ", "), helpWidth))
		}
	}
	return strings.Join(lines, "\n")
}

// allCommands lists every command, and the flags that they all have.
func allCommands(root *cobra.Command) string {
	var sections []string
	others := commandNames(root)
	for _, group := range mainCommands {
		sections = append(sections, commandList(root, group))
		others = slices.DeleteFunc(others, func(name string) bool { return slices.Contains(group.names, name) })
	}
	sections = append(sections, commandList(root, commandGroup{"Other commands:", others}))

	flags := flagList(root.PersistentFlags(), func(*pflag.Flag) bool { return true })
	return strings.Join(append(sections, "Flags of every command:\n"+flags), "\n\n")
}
