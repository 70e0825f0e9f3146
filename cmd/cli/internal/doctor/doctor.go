// Package doctor finds out which features of capsize work on this host.
package doctor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/outdir"
	"github.com/capsize-dev/capsize/internal/remedy"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/native"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
)

// finding is the result of one examination.
type finding struct {
	What   string
	Detail string
	Err    error
	Advice string
	Minor  bool // runs work without it
}

// Examine tries each feature, and cleans up after it. out is the directory in which runs would be stored.
func Examine(ctx context.Context, parts plans.Parts, out string, log *slog.Logger) []finding {
	findings := []finding{
		examineSystem(), examineFolder(out), examineLoopback(), examineCluster(ctx, parts, log),
		examineVirtualTime(), examineGoServers(ctx), examineSupervisor(),
	}
	return slices.Concat(findings, examineNamespaces(ctx, parts, log), examineContainers(ctx, log))
}

func examineSystem() finding {
	f := finding{What: "system", Minor: true,
		Detail: fmt.Sprintf("%s/%s, %s, %s", runtime.GOOS, runtime.GOARCH,
			harness.Counted(runtime.NumCPU(), "core"), runtime.Version())}
	if runtime.GOOS == "windows" {
		f.Err = fmt.Errorf("%s: processes cannot be paused on Windows", f.Detail)
		f.Advice = "do not use the pause fault in --nemesis; everything else works"
	}
	return f
}

func examineFolder(out string) finding {
	f := finding{What: "directory", Advice: "choose another directory with --out DIR, or free some disk space"}
	if f.Err = outdir.Create(out); f.Err != nil {
		return f
	}
	file, err := os.CreateTemp(out, ".doctor-*")
	if err != nil {
		f.Err = err
		return f
	}
	defer func() { _ = os.Remove(file.Name()) }()
	_, f.Err = file.Write(make([]byte, 1<<20))
	if err := file.Close(); f.Err == nil {
		f.Err = err
	}
	path, _ := filepath.Abs(out)
	f.Detail = path + " is writable"
	return f
}

func examineLoopback() finding {
	f := finding{What: "loopback", Detail: "nodes can listen on 127.0.0.1",
		Advice: "bring up the loopback interface; nodes communicate over 127.0.0.1"}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.Err = err
		return f
	}
	f.Err = listener.Close()
	return f
}

func examineVirtualTime() finding {
	return finding{What: "virtual", Minor: true, Err: virtualtime.Repeatable("version"),
		Detail: "simulated runs are deterministic: a seed repeats a run exactly",
		Advice: "you can still use --runtime virtual: a seed repeats the operations and faults, but the history may differ"}
}

func examineGoServers(ctx context.Context) finding {
	version, err := program.CanSimulate(ctx)
	return finding{What: "go servers", Minor: true, Err: err, Detail: "Go servers can be built with " + version + " and simulated"}
}

func examineSupervisor() finding {
	return finding{What: "any server", Minor: true, Err: program.CanSimulateAny(), Detail: "programs in any language can be simulated"}
}

// examineCluster starts one node of the default target, and pauses, resumes, kills and restarts it if possible.
func examineCluster(ctx context.Context, parts plans.Parts, log *slog.Logger) finding {
	f := finding{What: "cluster", Advice: "see the error above, or use capsize run -v for a detailed log"}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	target, err := parts.Target(plans.DefaultTarget)
	if err != nil {
		f.Err = err
		return f
	}
	dir, err := os.MkdirTemp("", "capsize-doctor-*")
	if err != nil {
		f.Err = err
		return f
	}
	defer func() { _ = os.RemoveAll(dir) }()
	began := time.Now()
	cluster, err := target.Start(ctx, harness.Env{Nodes: 1, Run: "doctor", Log: log,
		NodeDir: func(node string) (string, error) { d := filepath.Join(dir, node); return d, os.MkdirAll(d, 0o755) }})
	if err != nil {
		f.Err = err
		return f
	}
	ready := time.Since(began)
	f.Err = examineNode(ctx, cluster.Nodes()[0])
	if err := cluster.Stop(ctx); f.Err == nil {
		f.Err = err
	}
	f.Detail = fmt.Sprintf("a %s node started in %s; pause, resume, kill and restart work",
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
func examineNamespaces(ctx context.Context, parts plans.Parts, log *slog.Logger) []finding {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	found, err := nodes.Examine(ctx, native.New(), harness.Env{Run: "doctor", Log: log})
	f := finding{What: "namespaces", Minor: true, Err: err, Detail: "a node started in " + harness.HowLong(found.Start)}
	if err != nil {
		return []finding{f}
	}
	var installed []string
	for _, t := range parts.Targets {
		if server, is := t.(harness.Installable); is && !strings.Contains(t.Name(), "/") && server.Installed() == nil {
			installed = append(installed, t.Name())
		}
	}
	f.Detail += "; installed datastores: " + cmp.Or(strings.Join(installed, ", "), "none")
	return slices.Concat([]finding{f}, examined("network", found.Network), examined("processes", found.Processes))
}

// examineContainers tries everything that targets in containers need. Local targets need none of it.
func examineContainers(ctx context.Context, log *slog.Logger) []finding {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute) // the sandbox may have to be compiled
	defer cancel()
	found, err := containers.Examine(ctx, harness.Env{Run: "doctor", Log: log})
	docker := finding{What: "docker", Minor: true}
	if found.Engine == nil {
		docker.Err = err
		return []finding{docker}
	}
	e := found.Engine
	docker.Detail = fmt.Sprintf("engine %s, API %s, %s, %s, at %s", e.Version, e.API, harness.Counted(e.CPUs, "core"),
		harness.Size(e.Memory), e.Host)
	if e.Container != "" {
		docker.Detail += "; capsize itself is running in a container on this engine"
	}
	if e.Memory < leastMemory {
		docker.Err = fmt.Errorf("%s: the larger targets need at least %s of memory", docker.Detail, harness.Size(leastMemory))
		docker.Advice = "give Docker more memory, or use fewer --nodes"
	}
	sandbox := finding{What: "sandbox", Minor: true, Err: err, Detail: fmt.Sprintf("ready in %s on Linux %s",
		harness.HowLong(found.Sandbox), e.KernelVersion)}
	if !found.BackoffLimited && err == nil {
		sandbox.Detail += "; this kernel cannot cap TCP retransmission backoff (Linux 6.15 can), so recovery may take longer"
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
		not = append(not, finding{What: name, Minor: true, Err: fmt.Errorf("%s", why),
			Advice: cmp.Or(do, "do not use faults that need this feature in --nemesis (see capsize list faults)")})
	}
	slices.Sort(works)
	slices.SortFunc(not, func(a, b finding) int { return strings.Compare(a.What, b.What) })
	return append([]finding{{What: what, Detail: "tested and working: " + strings.Join(works, ", ")}}, not...)
}
