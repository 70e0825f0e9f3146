package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/internal/shell"
	"github.com/capsize-dev/capsize/internal/yamlfile"
	"github.com/capsize-dev/capsize/targets/program"
)

// serverFlags is the part of a plan that describes a server program. Its command follows --.
type serverFlags struct{ *plans.Plan }

func (p serverFlags) bind(flags *pflag.FlagSet) {
	flags.StringVar(&p.Build, "build", p.Build, "`SCRIPT` that builds your server; it runs once, in the current directory, before the first run")
	ignoreEnvironment(flags, "build")
	flags.StringVar(&p.Speaks, "speaks", p.Speaks, "`PROTOCOL` that your server speaks: "+strings.Join(program.Protocols(), ", "))
	flags.Var(commandFlag{&p.Client}, "client",
		"command that starts a custom client for your server, as an alternative to --speaks; the client exchanges JSON lines with capsize")
	flags.StringArrayVar(&p.Calls, "call", p.Calls,
		"request that your server needs for an operation, as `OPERATION=TEMPLATE` (repeatable), such as 'read=GET /{key} -> .value'")
	flags.StringArrayVar(&p.Headers, "header", p.Headers,
		"`HEADER` that is added to each HTTP request (repeatable), such as 'Authorization: Bearer {env:TOKEN}'")
	flags.StringVar(&p.EmptyIf, "empty-if", p.EmptyIf, "`REGEXP` that matches your server's response when a key has no value")
	flags.StringVar(&p.MismatchIf, "mismatch-if", p.MismatchIf,
		"`REGEXP` that matches your server's response when the condition of a compare-and-set or a lock operation does not hold")
	flags.StringVar(&p.FailedIf, "failed-if", p.FailedIf,
		"`REGEXP` that matches your server's response when a request certainly had no effect; other errors are indeterminate")
	flags.BoolVar(&p.NoContract, "no-contract", p.NoContract, "do not check, before the run, that your server supports the workload's operations")
	flags.StringVar(&p.Ready, "ready", p.Ready, "`REQUEST` template or shell command that succeeds when a node of your server is ready")
	flags.StringVar(&p.Leader, "leader", p.Leader,
		"`REQUEST` template or shell command whose result names the leader of your cluster, such as 'GET /status -> .leader.id'")
	flags.StringArrayVar(&p.Files, "file", p.Files,
		"write a file on each node before your server starts, as `PATH=CONTENT` (repeatable); the content may contain placeholders")
	flags.Var(commandFlag{&p.Entrypoint}, "entrypoint", "command that replaces the entrypoint of your server's --image")
	flags.IntVar(&p.Port, "port", p.Port, "port that your server listens on (default: the protocol's standard port, or 8080)")
	flags.StringVar(&p.Login, "login", p.Login,
		"credentials that clients use to log in to your server, as `USER:PASSWORD/DB`; each part is optional")
	flags.StringVar(&p.Promises, "promises", p.Promises,
		"comma-separated `LIST` of guarantees that your server promises (default: the strongest guarantee that the workload can check)")
	flags.StringVar(&p.Empty, "empty", p.Empty, "`SCRIPT` that initializes a node's empty disk before your server starts")
	flags.StringVar(&p.Formed, "formed", p.Formed,
		"`SCRIPT` that joins your server's nodes into a cluster; the script runs on node n1 after all nodes have started listening")
	flags.StringVar(&p.StopSignal, "stop-signal", p.StopSignal,
		"`SIGNAL` that is sent to your server when the \"stop\" fault is injected (default: SIGTERM, or SIGINT for postgres)")
	flags.DurationVar(&p.Failover, "failover", p.Failover,
		"how long your server's cluster takes to serve again after it loses its leader; this paces the faults of a simulated search "+
			"(default 2s)")
	flags.StringArrayVar(&p.Show, "show", p.Show,
		"give your server read access to `PATH` (repeatable). By default, nodes cannot see directories such as /home")
	flags.StringArrayVar(&p.Env, "env", p.Env,
		"set an environment variable on the nodes, as `NAME=VALUE` (repeatable). "+
			"If you give only NAME, the value is taken from your environment and is not saved with the run. "+
			"Nodes in the native and virtual runtimes do not inherit your environment variables")
}

type commandFlag struct{ *plans.Command }

func (f commandFlag) Set(line string) (err error) {
	*f.Command, err = plans.ParseCommand(line)
	return err
}

// String returns a line that Set reads as the same command.
func (f commandFlag) String() string {
	if f.Command == nil {
		return ""
	}
	return strings.Join(each(shell.JoinPlaceholders(*f.Command), shell.QuoteLiteral), " ")
}

func (commandFlag) Type() string { return "COMMAND" }

// takeCommand moves the arguments after -- to the plan, and returns the others. Without a flag that describes a
// server, -- only ends the flags if targets or plans follow.
func (a *app) takeCommand(c *cobra.Command, args []string, p *plans.Plan) []string {
	dash := c.ArgsLenAtDash()
	isOther := func(word string) bool {
		name, _ := harness.SplitOptions(word)
		name, _, _ = strings.Cut(name, "@")
		return !plans.IsFile(word) && !slices.Contains(a.catalogue.targetNames(), name)
	}
	if dash < 0 || !p.IsProgram() && !slices.ContainsFunc(args[dash:], isOther) {
		return args
	}
	p.Run = args[dash:]
	return args[:dash]
}

// afterDash returns how the command line of a plan ends.
func afterDash(p plans.Plan) string {
	if len(p.Run) == 0 {
		return ""
	}
	return " -- " + p.Run.String()
}

// orOwnPlan returns the arguments, or if there are none, capsize.yaml if it is here and describes a server.
func orOwnPlan(args []string) []string {
	if len(args) > 0 {
		return args
	}
	file, err := os.Open(plans.DefaultFile)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }()

	text, _ := io.ReadAll(io.LimitReader(file, yamlfile.MaxSize))
	text = bytes.ReplaceAll(text, []byte{0}, nil) // for UTF-16
	for _, key := range []string{"run:", "roles:", "speaks:", "calls:"} {
		if bytes.Contains(text, []byte(key)) {
			return []string{plans.DefaultFile}
		}
	}
	return nil
}

// bindAllow defines the flag of a command that reads plans.
func (a *app) bindAllow(c *cobra.Command) *cobra.Command {
	c.Flags().BoolVar(&a.allowCommand, "allow-command", false, "allow capsize to execute the commands stored in a plan file, run directory or zip file")
	return c
}

// admit shows the commands of a plan from a file, and refuses them unless the user has allowed it.
func (a *app) admit(p plans.Plan, from string) error { return a.admitCommands(p.Commands(), from) }

func (a *app) admitCommands(commands []string, from string) error {
	if len(commands) == 0 {
		return nil
	}
	shown := strings.ReplaceAll("\n"+strings.Join(commands, "\n"), "\n", "\n    ")
	if !a.allowCommand {
		return advice.Refuse("%s contains commands that would run on your machine:%s", from, shown).
			Try("if you trust these commands, add" + report.AllowCommand)
	}
	if !slices.Contains(a.admitted, shown) {
		a.admitted = append(a.admitted, shown)
		fmt.Fprintln(a.stderr, report.Printable("commands from "+from+":"+shown))
	}
	return nil
}

// readPlan reads a plan for one run that the user has named.
func (a *app) readPlan(path string) (plans.Plan, error) {
	p, err := plans.Read(path)
	if err != nil {
		return p, err
	}
	return p, a.admit(p, path)
}

// underFile returns the flags' plan with its missing values taken from a plan file.
func (a *app) underFile(flags plans.Plan, path string) (plans.Plan, error) {
	file, err := a.readPlan(path)
	merged := flags.Under(file)
	if err != nil {
		return merged, err
	}

	// In the file alone, an upgrade names a version. Together with a server's command from the flags, it is a command itself.
	if !file.IsProgram() && file.UpgradeTo+file.UpgradeFrom != "" {
		return merged, a.admit(merged, path)
	}
	return merged, nil
}

// allowing returns the flag that a command needs to run a plan from a file, if any.
func allowing(p plans.Plan) string {
	if p.IsProgram() {
		return report.AllowCommand
	}
	return ""
}
