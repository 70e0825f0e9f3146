package containers

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Dial connects to a port of a node: see [docker.readAddresses].
func (d *docker) Dial(ctx context.Context, address string) (net.Conn, error) {
	return (&net.Dialer{}).DialContext(ctx, "tcp", address)
}

// State asks the engine for the state of a container.
func (d *docker) State(ctx context.Context, id string) (nodes.State, error) {
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return nodes.State{}, err
	}
	now := seen.Container.State
	started, _ := time.Parse(time.RFC3339Nano, now.StartedAt) // of one that never started it is the year 1, or ""
	state := nodes.State{Running: now.Running, Paused: now.Paused, PID: now.Pid, Started: started,
		ExitCode: now.ExitCode, OutOfMemory: now.OOMKilled, Error: now.Error}
	if now.Health != nil {
		state.Health = project.Health(now.Health.Status)
		for _, check := range now.Health.Log {
			state.HealthOutput = strings.TrimSpace(check.Output)
		}
	}
	return state, nil
}

// Start starts a container.
func (d *docker) Start(ctx context.Context, id string) error {
	attached, err := d.attach(ctx, id)
	if err != nil {
		return err
	}
	if _, err := d.conn.docker.ContainerStart(ctx, id, client.ContainerStartOptions{}); err != nil {
		attached.detach()
		return err
	}
	go d.watchChildren(context.WithoutCancel(ctx), id, attached)
	return nil
}

// End sends a signal and waits. The engine resumes a paused process after it has sent the signal, so one that is killed
// does nothing more.
func (d *docker) End(ctx context.Context, id, signal string) error {
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil || !seen.Container.State.Running {
		return err
	}
	if config := seen.Container.Config; signal == "TERM" && config != nil && config.StopSignal != "" {
		signal = config.StopSignal // from the Process, or else from its image
	}

	_, err = d.conn.docker.ContainerKill(ctx, id, client.ContainerKillOptions{Signal: signal})
	if err = d.unless(ctx, err, id, func(now nodes.State) bool { return !now.Running }); err != nil {
		return err
	}
	_, err = d.waitExit(ctx, id)
	return err
}

// Pause freezes a container.
func (d *docker) Pause(ctx context.Context, id string) error {
	_, err := d.conn.docker.ContainerPause(ctx, id, client.ContainerPauseOptions{})
	return d.unless(ctx, err, id, func(now nodes.State) bool { return now.Paused || !now.Running })
}

// Resume thaws a container.
func (d *docker) Resume(ctx context.Context, id string) error {
	_, err := d.conn.docker.ContainerUnpause(ctx, id, client.ContainerUnpauseOptions{})
	return d.unless(ctx, err, id, func(now nodes.State) bool { return !now.Paused })
}

// unless returns the error of an action, or nil if the container is in the wanted state all the same.
func (d *docker) unless(ctx context.Context, err error, id string, wanted func(nodes.State) bool) error {
	if err == nil {
		return nil
	}
	if now, again := d.State(ctx, id); again == nil && wanted(now) {
		return nil
	}
	return err
}

// waitExit waits until a container has ended, and returns its exit code.
func (d *docker) waitExit(ctx context.Context, id string) (code int64, err error) {
	wait := d.conn.docker.ContainerWait(ctx, id, client.ContainerWaitOptions{
		Condition: container.WaitConditionNotRunning,
	})
	select {
	case over := <-wait.Result:
		return over.StatusCode, nil
	case err := <-wait.Error:
		return 0, err
	}
}

// RemoveProcess removes a container in any state, and the surveyors that depend on it.
func (d *docker) RemoveProcess(ctx context.Context, id string) error {
	d.detach(id)
	surveyors, err := d.conn.docker.ContainerList(ctx,
		client.ContainerListOptions{All: true, Filters: ofCluster(d.ID).Add("label", labelSurveyed+"="+id)})
	if err != nil {
		return err
	}
	return removeContainers(ctx, d.conn.docker, append(surveyors.Items, container.Summary{ID: id}))
}

// CanPause returns an error if the engine cannot freeze processes.
func (d *docker) CanPause() error {
	if d.conn.engine.Freezes {
		return nil
	}
	return errors.New("this Docker engine cannot pause containers: in rootless mode, pausing requires cgroup v2 and systemd")
}

// minMemory is the smallest memory limit that the engine accepts.
const minMemory = 6 << 20

// CanSqueeze returns an error for limits that the engine does not accept.
func (d *docker) CanSqueeze(s harness.Squeeze) error {
	cores := float64(d.conn.engine.CPUs)
	var memory int64
	for _, role := range d.Roles {
		memory = max(memory, d.memory(role.Spec))
	}

	switch {
	case s.CPUs > 0 && !d.conn.engine.LimitsCPU:
		return errors.New("this Docker engine cannot limit CPU time: in rootless mode, systemd must delegate " +
			"the cpu cgroup controller to your user")
	case s.Memory > 0 && !d.conn.engine.LimitsMemory:
		return errors.New("this Docker engine cannot limit memory: the memory cgroup controller is missing or restricted to root")
	case s.CPUs < 0 || s.CPUs > cores || (s.CPUs > 0 && s.CPUs < 0.01):
		return fmt.Errorf("invalid CPU limit %g: must be between 0.01 and %g cores (the number available to Docker)", s.CPUs, cores)
	case s.Memory != 0 && s.Memory < minMemory:
		return fmt.Errorf("invalid memory limit of %d bytes: Docker requires at least 6 MB", s.Memory)
	case s.Memory > memory:
		return fmt.Errorf("invalid memory limit of %d bytes: the limit exceeds the node's total memory of %d bytes", s.Memory, memory)
	}
	return nil
}

// Limit changes the limits of a container. The engine leaves one that is 0 as it is.
func (d *docker) Limit(ctx context.Context, id string, s harness.Squeeze) error {
	stored, _ := d.resources.Load(id)
	original, _ := stored.(container.Resources)
	memory := min(s.Memory, original.Memory) // another role may have more

	limits := container.Resources{NanoCPUs: int64(s.CPUs * 1e9), Memory: memory, MemorySwap: memory}
	if s == (harness.Squeeze{}) {
		limits = original
	}
	_, err := d.conn.docker.ContainerUpdate(ctx, id, client.ContainerUpdateOptions{Resources: &limits})
	return err
}

// resourcesOf returns the limits with which a process starts. service is nil unless the process is that of a Compose project.
func (d *docker) resourcesOf(spec nodes.Spec, service *project.Container) container.Resources {
	limits := container.Resources{Memory: d.memory(spec), NanoCPUs: d.cpuTime()}
	if service != nil && service.Limits.Memory > 0 {
		limits.Memory = service.Limits.Memory
	}
	if service != nil && service.Limits.CPUs > 0 {
		limits.NanoCPUs = min(limits.NanoCPUs, int64(service.Limits.CPUs*1e9))
	}
	limits.MemorySwap = limits.Memory
	if service != nil && service.Limits.Memory > 0 {
		limits.MemorySwap = cmp.Or(service.Limits.MemoryAndSwap, 2*limits.Memory)
	}
	return limits
}

// memory is the memory limit of each process of a Spec. There always is one, because Docker cannot remove a limit that was set
// on a container created without one.
func (d *docker) memory(spec nodes.Spec) int64 {
	if spec.Memory > 0 {
		return spec.Memory
	}
	return d.conn.engine.Memory
}

// cpuTime is the limit of the CPU time of each process in a second, in nanoseconds. It is that of all cores, so that it
// can be changed later, or 0 if the engine refuses any.
func (d *docker) cpuTime() int64 {
	if !d.conn.engine.LimitsCPU {
		return 0
	}
	return int64(d.conn.engine.CPUs) * 1e9
}

// Pressure asks the engine for the kernel's counters.
func (d *docker) Pressure(ctx context.Context, id string) (harness.Pressure, error) {
	stats, err := d.conn.docker.ContainerStats(ctx, id, client.ContainerStatsOptions{})
	if err != nil {
		return harness.Pressure{}, err
	}
	defer func() { _ = stats.Body.Close() }()
	var now container.StatsResponse
	if err := json.NewDecoder(stats.Body).Decode(&now); err != nil {
		return harness.Pressure{}, err
	}
	throttling := now.CPUStats.ThrottlingData
	return harness.Pressure{
		Throttled: time.Duration(throttling.ThrottledTime), Periods: int64(throttling.ThrottledPeriods),
		Memory: int64(now.MemoryStats.Usage), Limit: int64(now.MemoryStats.Limit),
		Failures: d.limitHits(ctx, id, now.MemoryStats),
	}, nil
}

// signalChildren sends a signal to each living process of a name, and prints its number and its state.
const signalChildren = `for stat in /proc/[0-9]*/stat; do
	read -r pid name state rest <"$stat" && [ "$name" = "($0)" ] && [ "$state" != Z ] && kill -"$1" "$pid" && echo "$pid $state"
done 2>/dev/null | sort -n`

// SignalChildren uses the shell of the container.
func (d *docker) SignalChildren(ctx context.Context, id, name, signal string) (oldest nodes.State, err error) {
	listed, err := d.execute(ctx, id, "sh", "-c", signalChildren, name, signal)
	var state string
	_, none := fmt.Sscan(listed, &oldest.PID, &state)
	oldest.Running, oldest.Paused = none == nil, state == "T"
	return oldest, err
}
