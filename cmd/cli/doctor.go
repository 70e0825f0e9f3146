package cli

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/outdir"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/native"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
)

func (a *app) doctorCommand() *cobra.Command {
	var o output
	c := &cobra.Command{
		Use:   "doctor",
		Short: "check which capsize features work on this host",
		Long: `doctor checks whether capsize can run tests on this machine. It verifies that
the output directory is writable and that the loopback interface works. Next,
doctor starts, pauses, resumes and kills a node that runs as a local process. It
then starts one node in Linux namespaces and another in Docker, and injects each
kind of network, process and disk fault into both. doctor also checks whether Go
servers and other programs can be simulated. The output shows the result of each
check, with advice for the checks that failed.

The exit code is 0 if runs will work on this machine, and 4 if they will not.
Namespaces and Docker are optional, because the raft and lww targets run as
local processes.`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error { return a.doctor(c.Context(), o) },
	}
	c.Flags().StringVar(&o.out, "out", store.DefaultOut, "check that runs can be stored in `DIR`")
	return c
}

// finding is the result of one examination.
type finding struct {
	what   string
	detail string
	err    error
	advice string
	minor  bool // runs work without it
}

func (a *app) doctor(ctx context.Context, o output) error {
	sick := false
	findings := []finding{examineSystem(), examineFolder(o.out), examineLoopback(), a.examineCluster(ctx),
		examineVirtualTime(), examineGoServers(ctx), examineSupervisor()}
	for _, f := range slices.Concat(findings, a.examineNamespaces(ctx), a.examineContainers(ctx)) {
		glyph, detail := "✓", f.detail
		if f.err != nil {
			glyph, detail = "✗", f.err.Error()
			if f.minor {
				glyph = "!"
			}
			sick = sick || !f.minor
		}
		advise(a.stdout, "%s %-10s %s\n", glyph, f.what, strings.ReplaceAll(detail, "\n", "\n  "))
		if f.err != nil && f.advice != "" {
			advise(a.stdout, "  do         %s\n", f.advice)
		}
	}
	if sick {
		a.exit = ExitEnvironment
		return nil
	}
	advise(a.stdout, "\nRuns will work on this host. Next:  capsize demo\n")
	return nil
}

func examineSystem() finding {
	f := finding{what: "system", minor: true,
		detail: fmt.Sprintf("%s/%s, %s, %s", runtime.GOOS, runtime.GOARCH,
			harness.Counted(runtime.NumCPU(), "core"), runtime.Version())}
	if runtime.GOOS == "windows" {
		f.err = fmt.Errorf("%s: processes cannot be paused on Windows", f.detail)
		f.advice = "do not use the pause fault in --nemesis; everything else works"
	}
	return f
}

func examineFolder(out string) finding {
	f := finding{what: "directory", advice: "choose another directory with --out DIR, or free some disk space"}
	if f.err = outdir.Create(out); f.err != nil {
		return f
	}
	file, err := os.CreateTemp(out, ".doctor-*")
	if err != nil {
		f.err = err
		return f
	}
	defer func() { _ = os.Remove(file.Name()) }()
	_, f.err = file.Write(make([]byte, 1<<20))
	if err := file.Close(); f.err == nil {
		f.err = err
	}
	path, _ := filepath.Abs(out)
	f.detail = path + " is writable"
	return f
}

func examineLoopback() finding {
	f := finding{what: "loopback", detail: "nodes can listen on 127.0.0.1",
		advice: "bring up the loopback interface; nodes communicate over 127.0.0.1"}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.err = err
		return f
	}
	f.err = listener.Close()
	return f
}

func examineVirtualTime() finding {
	return finding{what: "virtual", minor: true, err: virtualtime.Repeatable("version"),
		detail: "simulated runs are deterministic: a seed repeats a run exactly",
		advice: "you can still use --runtime virtual: a seed repeats the operations and faults, but the history may differ"}
}

func examineGoServers(ctx context.Context) finding {
	version, err := program.CanSimulate(ctx)
	return finding{what: "go servers", minor: true, err: err, detail: "Go servers can be built with " + version + " and simulated"}
}

func examineSupervisor() finding {
	return finding{what: "any server", minor: true, err: program.CanSimulateAny(), detail: "programs in any language can be simulated"}
}

// examineCluster starts one node of the default target, and pauses, resumes, kills and restarts it if possible.
func (a *app) examineCluster(ctx context.Context) finding {
	f := finding{what: "cluster", advice: "see the error above, or use capsize run -v for a detailed log"}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	target, err := a.runner().Parts.Target(plans.DefaultTarget)
	if err != nil {
		f.err = err
		return f
	}
	dir, err := os.MkdirTemp("", "capsize-doctor-*")
	if err != nil {
		f.err = err
		return f
	}
	defer func() { _ = os.RemoveAll(dir) }()
	began := time.Now()
	cluster, err := target.Start(ctx, harness.Env{Nodes: 1, Run: "doctor", Log: a.logger(),
		NodeDir: func(node string) (string, error) { d := filepath.Join(dir, node); return d, os.MkdirAll(d, 0o755) }})
	if err != nil {
		f.err = err
		return f
	}
	ready := time.Since(began)
	f.err = examineNode(ctx, cluster.Nodes()[0])
	if err := cluster.Stop(ctx); f.err == nil {
		f.err = err
	}
	f.detail = fmt.Sprintf("a %s node started in %s; pause, resume, kill and restart work",
		target.Name(), harness.HowLong(ready))
	return f
}

func examineNode(ctx context.Context, node harness.Node) error {
	if p, ok := node.(harness.Pauser); ok {
		if err := p.Pause(ctx); err != nil {
			return fmt.Errorf("pause: %w", err)
		}
		if err := p.Resume(ctx); err != nil {
			return fmt.Errorf("resume: %w", err)
		}
	}
	if k, ok := node.(harness.Killer); ok {
		if err := k.Kill(ctx); err != nil {
			return fmt.Errorf("kill: %w", err)
		}
		if err := k.Restart(ctx); err != nil {
			return fmt.Errorf("restart: %w", err)
		}
	}
	return nil
}

// examineNamespaces tries everything that installed servers and the user's own need.
func (a *app) examineNamespaces(ctx context.Context) []finding {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	found, err := nodes.Examine(ctx, native.New(), harness.Env{Run: "doctor", Log: a.logger()})
	f := finding{what: "namespaces", minor: true, err: err, detail: "a node started in " + harness.HowLong(found.Start)}
	if err != nil {
		return []finding{f}
	}
	var installed []string
	for _, t := range a.catalogue.Targets {
		if server, is := t.(harness.Installable); is && !strings.Contains(t.Name(), "/") && server.Installed() == nil {
			installed = append(installed, t.Name())
		}
	}
	f.detail += "; installed datastores: " + cmp.Or(strings.Join(installed, ", "), "none")
	return slices.Concat([]finding{f}, examined("network", found.Network), examined("processes", found.Processes))
}

// examineContainers tries everything that targets in containers need. Local targets need none of it.
func (a *app) examineContainers(ctx context.Context) []finding {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute) // the sandbox may have to be compiled
	defer cancel()
	found, err := containers.Examine(ctx, harness.Env{Run: "doctor", Log: a.logger()})
	docker := finding{what: "docker", minor: true}
	if found.Engine == nil {
		docker.err = err
		return []finding{docker}
	}
	e := found.Engine
	docker.detail = fmt.Sprintf("engine %s, API %s, %s, %s, at %s", e.Version, e.API, harness.Counted(e.CPUs, "core"),
		harness.Size(e.Memory), e.Host)
	if e.Container != "" {
		docker.detail += "; capsize itself is running in a container on this engine"
	}
	if e.Memory < leastMemory {
		docker.err = fmt.Errorf("%s: the larger targets need at least %s of memory", docker.detail, harness.Size(leastMemory))
		docker.advice = "give Docker more memory, or use fewer --nodes"
	}
	sandbox := finding{what: "sandbox", minor: true, err: err, detail: fmt.Sprintf("ready in %s on Linux %s",
		harness.HowLong(found.Sandbox), e.KernelVersion)}
	if !found.BackoffLimited && err == nil {
		sandbox.detail += "; this kernel cannot cap TCP retransmission backoff (Linux 6.15 can), so recovery may take longer"
	}
	if err != nil {
		return []finding{docker, sandbox}
	}
	ways := append(examined("network", found.Network), examined("processes", found.Processes)...)
	return append([]finding{docker, sandbox}, ways...)
}

// leastMemory is the memory in bytes that a cluster of the larger targets needs.
const leastMemory = 4e9

// faultOfFeature translates the agent's names for kernel features into the names of the faults that use them.
var faultOfFeature = map[string]string{"cut": "partition", "delay": "slow", "rate": "throttle"}

// examined returns one finding for everything that works, and one for each thing that does not.
func examined(what string, ways map[string]string) []finding {
	var works []string
	var not []finding
	for feature, why := range ways {
		name := cmp.Or(faultOfFeature[feature], feature)
		if why == "" {
			works = append(works, name)
			continue
		}
		why, do := remedy.CutAdvice(why)
		not = append(not, finding{what: name, minor: true, err: fmt.Errorf("%s", why),
			advice: cmp.Or(do, "do not use faults that need this feature in --nemesis (see capsize list faults)")})
	}
	slices.Sort(works)
	slices.SortFunc(not, func(a, b finding) int { return strings.Compare(a.what, b.what) })
	return append([]finding{{what: what, detail: "tested and working: " + strings.Join(works, ", ")}}, not...)
}
