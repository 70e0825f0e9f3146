package cli

import (
	"context"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/investigate"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

const debugHelp = `debug replays a simulated run, holds it just before its violation, and
opens the Delve debugger there. Simulated time is frozen while the process is
stopped, so no timeout expires. Breakpoints, stepping and printing do not change
the run. When you leave Delve, the run finishes, and debug reports whether the
history stayed identical.

A server such as etcd has one process for each node, and Delve attaches to the
process of --node. The raft target and services in a Go test run all nodes in
one process. There, the Delve command "nodebreak" sets a breakpoint for --node
alone. The command "now" prints the simulated time.

With --listen, Delve waits for an editor instead of using the terminal.

For any other program than a Go server, debug writes a core file of each process
of the node at that moment, and opens gdb on the busiest one. Arguments after
"--" are passed to the debugger.

Exit codes:

  0    the history stayed identical
  2    usage error
  3    the history changed, or the run did not finish
  4    the debugger is not installed, or could not attach
  130  interrupted`

func (a *app) debugCommand() *cobra.Command {
	var o output
	var at time.Duration
	var allowRemote bool
	var options investigate.DebugOptions
	c := &cobra.Command{
		Use:   "debug RUN [-- DEBUGGER FLAGS]",
		Short: "replay a simulated run in a debugger",
		Long:  debugHelp,
		Example: `  capsize debug latest-failed
  capsize debug latest-failed --at 1.95s --node n2
  capsize debug latest-failed --listen 127.0.0.1:2345`,
		RunE: func(c *cobra.Command, args []string) error {
			args, options.Args = splitAtDash(c, args)
			if err := takes(1, 1, "takes one run", "latest-failed")(c, args); err != nil {
				return err
			}
			if err := checkListen(options.Listen, allowRemote); err != nil {
				return err
			}
			if c.Flags().Changed("at") {
				options.At = &at
			}
			return a.debug(c.Context(), args[0], o.out, options)
		},
		ValidArgsFunction: a.completeRuns(&o),
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, outUsage)
	c.Flags().DurationVar(&at, "at", 0, "simulated time at which to hold the run, as in its report (default: just before the violation)")
	c.Flags().StringVar(&options.Node, "node", "", "`NAME` of the node to debug (default: the node of the violation)")
	c.Flags().StringVar(&options.Listen, "listen", "", "wait for an editor at `ADDRESS`, such as 127.0.0.1:2345, instead of using the terminal")
	c.Flags().BoolVar(&allowRemote, "allow-remote", false,
		"let --listen use an address other than loopback; anyone who can connect can then run code as your user")
	ignoreEnvironment(c.Flags(), "allow-remote")
	return c
}

// checkListen refuses an address beyond loopback unless the user allows it. Delve checks there neither a password nor who its client is.
func checkListen(address string, allowRemote bool) error {
	if address == "" || strings.HasPrefix(address, "unix:") {
		return nil
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" || port == "" {
		return advice.Refuse("invalid --listen %q: must have a host and a port", address).Try("--listen 127.0.0.1:2345")
	}
	if isLoopback := host == "localhost" || net.ParseIP(host).IsLoopback(); !isLoopback && !allowRemote {
		return advice.Refuse("--listen %s is not a loopback address, so anyone who can connect could run code as your user", address).
			Try("use --listen 127.0.0.1:" + port + ", or add --allow-remote")
	}
	return nil
}

func (a *app) debug(ctx context.Context, ref, out string, options investigate.DebugOptions) error {
	run, err := a.repeater.SimulatedRun(ref, out, "capsize debug")
	if err != nil {
		return err
	}
	response, err := a.repeater.Investigate(ctx, run, investigate.Request{Debug: &options})
	if err != nil {
		return err
	}

	switch result := response.Debug; {
	case !result.Difference.Differs:
		fmt.Fprintln(a.Stdout, "✓ the history stayed identical under the debugger")
	case result.Unfinished:
		a.exit = ExitUnknown
		fmt.Fprintf(a.Stdout, "? the run did not finish; its history was identical up to %s\n", prose.At(result.Difference.At))
		fmt.Fprintln(a.Stdout, `  do     answer "n" when Delve offers to kill the process`)
	default:
		a.exit = ExitUnknown
		fmt.Fprintf(a.Stdout, "? the history changed under the debugger, from %s on\n", prose.At(result.Difference.At))
		fmt.Fprintln(a.Stdout, `  why    Delve's commands "call" and "set" change the run`)
	}
	return nil
}
