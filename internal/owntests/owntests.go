package owntests

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/testcommand"
)

// Executor runs and records commands. Its methods are called concurrently.
type Executor interface {
	IsUp(ctx context.Context, node string) bool
	// Execute returns history.OK for a command that has succeeded, history.Fail for one that has failed, and otherwise history.Info.
	Execute(ctx context.Context, c testcommand.Command) history.Type
	// KillAll kills what is left of the commands in a node, after their contexts have ended.
	KillAll(ctx context.Context, node string)
}

// Settings limit the load.
type Settings struct {
	Drivers int           // how many parallel drivers may run at once
	Rate    float64       // how many commands may start in a second, on average; 0 means no limit
	Timeout time.Duration // for the commands that are still running after the load
}

// Schedule is one run of one template. Its methods must be called from one goroutine, in the order First, Load, Finish.
type Schedule struct {
	// Template is the one that the seed has chosen, out of Templates.
	Template  string
	Templates int

	settings Settings
	executor Executor
	rng      *rand.Rand
	commands []testcommand.Command

	running []*execution
	ended   chan *execution
	next    *testcommand.Command // the driver that waits for its turn

	hasSucceeded   bool // some command of the load has
	wasInterrupted bool // some command did not end by itself
}

type execution struct {
	testcommand.Command
	kill    context.CancelFunc
	outcome history.Type
}

// New chooses a template. There must be at least one command.
func New(commands []testcommand.Command, executor Executor, settings Settings, rng *rand.Rand) *Schedule {
	var templates []string
	for _, c := range commands {
		if !slices.Contains(templates, c.Name.Template()) {
			templates = append(templates, c.Name.Template())
		}
	}

	s := &Schedule{settings: settings, executor: executor, rng: rng, ended: make(chan *execution)}
	s.Template = templates[rng.IntN(len(templates))]
	s.Templates = len(templates)
	s.commands = slices.DeleteFunc(slices.Clone(commands), func(c testcommand.Command) bool { return c.Name.Template() != s.Template })
	return s
}

// choose returns a command of one of some kinds, or nil.
func (s *Schedule) choose(kinds ...testcommand.Kind) *testcommand.Command {
	among := slices.DeleteFunc(slices.Clone(s.commands), func(c testcommand.Command) bool { return !slices.Contains(kinds, c.Name.Kind()) })
	if len(among) == 0 {
		return nil
	}
	return &among[s.rng.IntN(len(among))]
}

func (s *Schedule) countRunning(kinds ...testcommand.Kind) (count int) {
	for _, e := range s.running {
		if slices.Contains(kinds, e.Name.Kind()) {
			count++
		}
	}
	return count
}

// HasLoad reports whether the template has a command that runs during the faults.
func (s *Schedule) HasLoad() bool {
	return slices.ContainsFunc(s.commands, func(c testcommand.Command) bool { return c.Name.Kind().IsLoad() })
}

// First returns the command that prepares the run, or nil.
func (s *Schedule) First() *testcommand.Command { return s.choose(testcommand.First) }

// Load starts commands until loading ends, or until the singleton driver has ended. They outlive loading, but not ctx.
func (s *Schedule) Load(ctx, loading context.Context) {
	// A template with both sorts of drivers uses each in half of its runs.
	singleton := s.choose(testcommand.Singleton)
	if s.choose(testcommand.Parallel, testcommand.Serial) != nil && s.rng.IntN(2) == 0 {
		singleton = nil
	}
	if singleton != nil {
		s.start(ctx, singleton)
	}

	due := time.NewTimer(0)
	defer due.Stop()
	for singleton == nil || s.countRunning(testcommand.Singleton) > 0 {
		select {
		case <-loading.Done():
			return
		case e := <-s.ended:
			s.collect(e)
		case <-due.C:
			if singleton == nil {
				s.startDriver(ctx)
			}
			if s.countRunning(testcommand.Anytime) == 0 {
				s.start(ctx, s.choose(testcommand.Anytime))
			}
			due.Reset(s.gap())
		}
	}
}

// gap returns the time until the next start.
func (s *Schedule) gap() time.Duration {
	const shortest = 10 * time.Millisecond
	if s.settings.Rate == 0 {
		return shortest
	}
	return max(shortest, time.Duration(2*s.rng.Float64()/s.settings.Rate*float64(time.Second)))
}

func (s *Schedule) startDriver(ctx context.Context) {
	if s.next == nil {
		// A serial driver is rare enough for the parallel ones to reach their limit in between.
		s.next = s.choose(testcommand.Parallel)
		if serial := s.choose(testcommand.Serial); serial != nil && (s.next == nil || s.rng.IntN(2*s.settings.Drivers) == 0) {
			s.next = serial
		}
	}
	if s.next == nil || s.countRunning(testcommand.Serial) > 0 {
		return
	}

	limit := s.settings.Drivers
	if s.next.Name.Kind() == testcommand.Serial {
		limit = 1
	}
	if s.countRunning(testcommand.Parallel) < limit {
		s.start(ctx, s.next)
		s.next = nil
	}
}

// start does nothing for nil, or for a command that can be repeated and whose node is down.
func (s *Schedule) start(ctx context.Context, c *testcommand.Command) {
	if c == nil || !c.Name.Kind().RunsOnce() && !s.executor.IsUp(ctx, c.Node) {
		return
	}
	ctx, kill := context.WithCancel(ctx)
	e := &execution{Command: *c, kill: kill}
	s.running = append(s.running, e)
	go func() {
		defer kill()
		e.outcome = s.executor.Execute(ctx, e.Command)
		s.ended <- e
	}()
}

func (s *Schedule) collect(e *execution) {
	s.running = slices.DeleteFunc(s.running, func(other *execution) bool { return other == e })
	s.hasSucceeded = s.hasSucceeded || e.outcome == history.OK
	s.wasInterrupted = s.wasInterrupted || e.outcome == history.Info
}

// Ending is how the commands of the load have ended.
type Ending struct {
	// Final is the command to run next, or nil. A run has only one, because it may destroy what another one checks.
	Final *testcommand.Command
	// Overdue has the commands that were killed because they did not end in time.
	Overdue []testcommand.Name
	// Killed counts those that were killed to make way for an eventually command.
	Killed int
	// SkipsFinally is set if the template has a finally command that could not run, because a command did not end by itself.
	SkipsFinally bool
}

// Finish is called when all faults are healed. It returns when no command is running.
func (s *Schedule) Finish(ctx context.Context) (ending Ending) {
	ending.Final = s.choose(testcommand.Eventually, testcommand.Finally)
	kills := ending.Final != nil && ending.Final.Name.Kind() == testcommand.Eventually

	// Until some command has succeeded, nothing shows that the load works.
	if s.await(ctx, func() bool { return len(s.running) == 0 || kills && s.hasSucceeded }) {
		ending.Killed = len(s.running)
	} else {
		for _, e := range s.running {
			ending.Overdue = append(ending.Overdue, e.Name)
		}
	}
	s.Kill(ctx)

	if ending.Final != nil && !kills && s.wasInterrupted {
		ending.Final = s.choose(testcommand.Eventually)
		ending.SkipsFinally = true
	}
	return ending
}

// await reports whether a condition holds before the timeout.
func (s *Schedule) await(ctx context.Context, holds func() bool) bool {
	ctx, cancel := context.WithTimeout(ctx, s.settings.Timeout)
	defer cancel()
	for !holds() {
		select {
		case e := <-s.ended:
			s.collect(e)
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// Kill ends the running commands. If ctx has ended, it leaves their processes to the end of the cluster.
func (s *Schedule) Kill(ctx context.Context) {
	var nodes []string
	for _, e := range s.running {
		e.kill()
		if !slices.Contains(nodes, e.Node) {
			nodes = append(nodes, e.Node)
		}
	}
	for len(s.running) > 0 {
		s.collect(<-s.ended)
	}
	for _, node := range nodes {
		if ctx.Err() == nil {
			s.executor.KillAll(ctx, node)
		}
	}
}
