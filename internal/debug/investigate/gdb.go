package investigate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/simulation/coredump"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// serverOf returns the server of a node. Those of a Compose project are by node, and any others by role.
func (s *session) serverOf(servers harness.Servers, node string) harness.Executable {
	if server, isOwn := servers[node]; isOwn {
		return server
	}
	role := ""
	for _, r := range s.stored.Info.Roles {
		if slices.Contains(r.Nodes, node) {
			role = r.Name
		}
	}
	return servers[role]
}

// isSupervised reports whether a node of the stored run has run under a supervisor.
func (s *session) isSupervised(node string) bool {
	return s.serverOf(s.stored.Info.Servers(), node).Supervision != nil
}

// debugCores replays the run, and opens gdb on core files of a supervised node. A thread can have only one tracer, so gdb cannot attach.
func (s *session) debugCores(ctx context.Context, target debugTarget, o DebugOptions) (*DebugResult, error) {
	if o.Listen != "" {
		return nil, advice.Refuse("--listen works only with Delve, but %s is debugged with gdb", target.node).Try("remove --listen")
	}
	program, err := exec.LookPath("gdb")
	if err != nil {
		return nil, advice.Error{Err: errors.New("cannot find gdb, which debugs programs that are not Go servers"), Do: "install gdb"}
	}
	if err := s.replayExactly(ctx); err != nil {
		return nil, err
	}
	folder, err := s.newFolder()
	if err != nil {
		return nil, err
	}

	var cores []coredump.Core
	var heldAt time.Duration
	dumpErr := errors.New("the run ended before it could be held")
	order := replay.Order{Hold: true, HoldAt: target.at, HoldNode: replay.NameOf(target.node)}
	_, failure := s.replayer.Replay(ctx, folder, order, func(held virtualtime.Held) {
		heldAt = held.At
		if held.Node == 0 {
			dumpErr = s.errDown(target.node, held.At)
			return
		}
		cores, dumpErr = coredump.WriteAll(held.Node, s.work)
	})
	if err := cmp.Or(ctx.Err(), dumpErr); err != nil {
		return nil, err
	}
	if len(cores) == 0 {
		return nil, s.errDown(target.node, heldAt)
	}

	s.Progress("")
	fmt.Fprintf(os.Stderr, "Held at %s%s.\n", prose.At(heldAt), target.reason)
	describeCores(target.node, cores)
	if err := runGDB(program, cores[0], s.filesOf(target.node), o.Args); err != nil {
		return nil, err
	}

	difference, err := CompareHistories(s.baseline, folder)
	return &DebugResult{Difference: difference, Unfinished: failure != nil && difference.Differs}, err
}

func describeCores(node string, cores []coredump.Core) {
	fmt.Fprintf(os.Stderr, "gdb shows process %d of %s, which cannot continue.\n", cores[0].PID, layout.Printable(node))
	if len(cores) > 1 {
		fmt.Fprintln(os.Stderr, `To see another, use gdb's commands "file EXECUTABLE" and "core CORE":`)
	}
	for _, core := range cores[1:] {
		fmt.Fprintf(os.Stderr, "  %s  %s\n", layout.Printable(core.Executable), core.Path)
	}
}

// filesOf returns the directory that has the programs of a node's image, or "" if it runs those of this machine.
func (s *session) filesOf(node string) string {
	server := s.serverOf(s.replayer.Servers(), node)
	if server.Image == "" {
		return ""
	}
	return filepath.Join(filepath.Dir(server.Path), project.ImageFiles)
}

// runGDB uses the standard input and output of this process, which leaves Ctrl-C to gdb meanwhile.
func runGDB(program string, core coredump.Core, root string, args []string) error {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt)
	defer signal.Stop(interrupts)

	options := []string{"--quiet", "--se", root + core.Executable, "--core", core.Path}
	if root != "" {
		options = append(options, "--init-eval-command", "set sysroot "+root)
	}
	cmd := exec.Command(program, slices.Concat(options, args)...)
	subprocess.EndWithParent(cmd)
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("gdb has failed: %w", err)
	}
	return nil
}
