// Package doctor finds out which features of capsize work on this host.
package doctor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/program"
)

// Check is the name of an examination.
type Check string

// The checks on which a [Use] depends.
const (
	virtual    Check = harness.VirtualRuntime
	goServers  Check = "go servers"
	anyServer  Check = "any server"
	namespaces Check = "namespaces"
	docker     Check = "docker"
	sandbox    Check = "sandbox"
	names      Check = "names" // in containers
)

// Finding is the result of one examination.
type Finding struct {
	What   Check
	Detail string
	Err    error
	Advice remedy.Text // for an error that has none
	Minor  bool        // runs work without it
}

// Problem returns the error with its advice, or nil.
func (f Finding) Problem() error {
	if f.Err == nil || len(f.Advice) == 0 || remedy.Of(f.Err) != "" {
		return f.Err
	}
	return remedy.With(f.Err, f.Advice)
}

// Examine tries each feature, and cleans up after it. out is the directory in which runs would be stored.
func Examine(ctx context.Context, parts plans.Parts, out string, log *slog.Logger) Report {
	findings := []Finding{
		examineSystem(), examineFolder(out), examineLoopback(), examineCluster(ctx, parts, log),
		examineVirtualTime(), examineGoServers(ctx), examineSupervisor(),
	}
	r := Report{
		Findings:         slices.Concat(findings, examineNamespaces(ctx, parts, log), examineContainers(ctx, log)),
		usesNativeImages: runtimesetup.LacksEngine(),
	}
	r.dropUnusableAdvice()
	return r
}

// dropUnusableAdvice removes the advice to replace containers with the native runtime, if that runtime does not work either.
func (r Report) dropUnusableAdvice() {
	if r.works(namespaces) {
		return
	}
	for i, f := range r.Findings {
		if f.What == sandbox || f.What == names {
			r.Findings[i].Advice = nil
		}
	}
}

func examineSystem() Finding {
	f := Finding{What: "system", Minor: true,
		Detail: fmt.Sprintf("%s/%s, %s, %s", runtime.GOOS, runtime.GOARCH,
			prose.Counted(runtime.NumCPU(), "core"), runtime.Version())}
	if runtime.GOOS == "windows" {
		f.Err = fmt.Errorf("%s: processes cannot be paused on Windows", f.Detail)
		f.Advice = remedy.UseLinux()
	}
	return f
}

func examineFolder(out string) Finding {
	f := Finding{What: "directory", Advice: remedy.Plain("choose another directory with --out DIR, or free some disk space")}
	if f.Err = store.CreateOutDir(out); f.Err != nil {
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

func examineLoopback() Finding {
	f := Finding{What: "loopback", Detail: "nodes can listen on 127.0.0.1",
		Advice: remedy.Plain("bring up the loopback interface; nodes communicate over 127.0.0.1")}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.Err = err
		return f
	}
	f.Err = listener.Close()
	return f
}

func examineVirtualTime() Finding {
	return Finding{What: virtual, Minor: true, Err: virtualtime.Repeatable("version"),
		Detail: "simulated runs are deterministic: a seed repeats a run exactly",
		Advice: remedy.UseLinux()}
}

func examineGoServers(ctx context.Context) Finding {
	version, err := program.CanSimulate(ctx)
	return Finding{What: goServers, Minor: true, Err: err, Detail: "Go servers can be built with " + version + " and simulated"}
}

func examineSupervisor() Finding {
	return Finding{What: anyServer, Minor: true, Err: program.CanSimulateAny(), Detail: "programs in any language can be simulated"}
}

// examineCluster starts one node of the default target, and pauses, resumes, kills and restarts it if possible.
func examineCluster(ctx context.Context, parts plans.Parts, log *slog.Logger) Finding {
	f := Finding{What: "cluster", Advice: remedy.Textf("see the error above, or use %s -v for a detailed log", cmdline.New("run"))}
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
		target.Name(), prose.HowLong(ready))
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
func examineNamespaces(ctx context.Context, parts plans.Parts, log *slog.Logger) []Finding {
	runtimesetup.Run(ctx, harness.NativeRuntime, nil)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	found, err := nodes.Examine(ctx, native.New(), harness.Env{Run: "doctor", Log: log})
	f := Finding{What: namespaces, Minor: true, Err: err, Detail: "a node started in " + prose.HowLong(found.Start)}
	if err != nil {
		return []Finding{f}
	}
	var installed []string
	for _, t := range parts.Targets {
		if server, is := t.(harness.Installable); is && !strings.Contains(t.Name(), "/") && server.Installed() == nil {
			installed = append(installed, t.Name())
		}
	}
	f.Detail += "; installed datastores: " + cmp.Or(strings.Join(installed, ", "), "none")
	return slices.Concat([]Finding{f}, examined(harness.NativeRuntime, found.Network, found.Processes))
}

// examineContainers tries everything that targets in containers need. Local targets need none of it.
func examineContainers(ctx context.Context, log *slog.Logger) []Finding {
	runtimesetup.Run(ctx, harness.ContainerRuntime, nil)
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute) // the sandbox image may have to be created
	defer cancel()
	found, err := containers.Examine(ctx, harness.Env{Run: "doctor", Log: log})
	engine := Finding{What: docker, Minor: true}
	if found.Engine == nil {
		engine.Err = err
		return []Finding{engine}
	}
	e := found.Engine
	engine.Detail = fmt.Sprintf("engine %s, API %s, %s, %s, at %s", e.Version, e.API, prose.Counted(e.CPUs, "core"),
		prose.Size(e.Memory), e.Host)
	if e.Container != "" {
		engine.Detail += "; capsize itself is running in a container on this engine"
	}
	if e.Memory < leastMemory {
		engine.Err = fmt.Errorf("%s: the larger targets need at least %s of memory", engine.Detail, prose.Size(leastMemory))
		engine.Advice = remedy.Plain("give Docker more memory, or use fewer --nodes")
	}
	node := Finding{What: sandbox, Minor: true, Err: err, Detail: fmt.Sprintf("ready in %s on Linux %s",
		prose.HowLong(found.Sandbox), e.KernelVersion),
		Advice: remedy.Textf("use %s, which runs images without containers", remedy.Set("runtime", harness.NativeRuntime))}
	if !found.BackoffLimited && err == nil {
		node.Detail += "; this kernel cannot cap TCP retransmission backoff (Linux 6.15 can), so recovery may take longer"
	}
	if err != nil {
		return []Finding{engine, node}
	}
	return append([]Finding{engine, node}, examined(harness.ContainerRuntime, found.Network, found.Processes)...)
}

// leastMemory is the memory in bytes that a cluster of the larger targets needs.
const leastMemory = 4e9

// faultOfFeature translates the agent's names for kernel features into the names of the faults that use them.
var faultOfFeature = map[string]string{"cut": "partition", "delay": "slow", "rate": "throttle"}

// examined returns one finding for all the faults that work in a runtime, and one for each that does not.
func examined(runtime Check, network, processes map[string]string) []Finding {
	ways := map[string]string{}
	maps.Copy(ways, network)
	maps.Copy(ways, processes)

	var works []string
	var not []Finding
	for feature, why := range ways {
		name := cmp.Or(faultOfFeature[feature], feature)
		if why == "" {
			works = append(works, name)
			continue
		}
		what, do := remedy.Stored(why, nil).Cut(remedy.Do) // the released API has only the message
		if len(do) == 0 {
			do = remedy.Textf("do not use faults that need this feature in --nemesis (see %s)", cmdline.New("list", "faults"))
		}
		not = append(not, Finding{What: Check(name), Minor: true, Err: remedy.Errorf("%s", what), Advice: do})
	}
	slices.Sort(works)
	slices.SortFunc(not, func(a, b Finding) int { return cmp.Compare(a.What, b.What) })
	return append([]Finding{{What: runtime, Detail: "tested and working: " + strings.Join(works, ", ")}}, not...)
}
