//go:build linux && (amd64 || arm64)

package lockstep

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/simulation/guest/wire"
	"github.com/capsize-dev/capsize/internal/simulation/supervisor"
)

// prepareFiles gives a node the files of a new process: its image if that is not mounted yet, its Files, and on the node's first disk
// what its initializer creates. That takes no simulated time.
func (p *process) prepareFiles() error {
	m := p.machine
	request := supervisor.Preparation{Node: m.filesAt(m.root), Files: p.spec.Files}
	if p.image != nil && m.image == nil {
		m.image = &p.image.Layout
		request.Image = m.image
	}

	// After a wipe the server starts as usual, because a new disk must not get the old one's random identifiers.
	if !m.isInitialized {
		m.isInitialized = true
		request.Initializer, request.StopsAtExec = p.initializer()
	}
	if request.Initializer != nil {
		scratch, err := m.makeRoot(m.name + ".scratch")
		if err != nil {
			return err
		}
		defer scratch.remove()
		request.Scratch = m.filesAt(scratch)
		h := m.host
		request.Machine = fmt.Sprint(h.rootNodes(), h.RoleOf(m.name).Spec.Shown, h.described.SharedMemory(m.name))
	}

	if request.Image == nil && request.Initializer == nil {
		return p.writeFiles()
	}
	if !p.spec.InitializesBare {
		return p.prepare(request)
	}
	request.Files = nil
	if err := p.prepare(request); err != nil {
		return err
	}
	return p.writeFiles()
}

// initializer returns the program whose files all runs can share, or nil.
//
// An image's entrypoint usually creates the data directory, and then executes the server. It qualifies up to that moment, unless it could
// depend on the files of another node.
func (p *process) initializer() (_ *supervisor.Program, stopsAtExec bool) {
	switch {
	case len(p.spec.Initialize) > 0:
		return new(p.describe(p.spec.Initialize)), false
	case p.image != nil && p.image.UsesEntrypoint && !p.machine.host.described.SharesFiles(p.machine.name):
		return new(p.describe(p.spec.Command)), true
	}
	return nil, false
}

// prepare lets a helper process do the work, because what the coordinator allocates must not depend on the host's files or on the cache.
//
// The initializer runs on a machine of its own, before the cluster has started, with a seed that depends only on the
// node's name. So all runs get the same files, and only the first has to compute them.
func (p *process) prepare(request supervisor.Preparation) error {
	m := p.machine
	helper := &machine{host: m.host, name: m.name, address: m.address, root: m.root}
	if err := helper.mapMemory(); err != nil {
		return err
	}
	seed := sha256.Sum256([]byte(m.name))
	copy(helper.shared.Seed[:], seed[:])
	helper.shared.Now = m.host.created.UnixNano()
	helper.shared.StartDate = m.host.created.Add(m.host.dateOffset).UnixNano()
	helper.shared.WallOffset = int64(m.host.dateOffset - supervisor.InitializationLimit) // so that no clock goes back afterwards
	helper.shared.YieldInterval = slices.Max(yieldIntervals)

	description, _ := json.Marshal(request) // it has only texts and numbers
	if !helper.shared.Input.Put(wire.Frame{Kind: wire.Launch, Data: description}) {
		return errors.New("its files are too large for the simulator")
	}
	if err := helper.runToEnd(supervisor.Command(supervisor.Prepare)); err != nil {
		return fmt.Errorf("cannot prepare the node's files: %w", err)
	}

	for frame := range frames(&helper.shared.Output) {
		switch frame.Kind {
		case wire.Launch:
			p.continuation = slices.Clone(frame.Data)
		case wire.Logged:
			_, _ = p.log.Write(frame.Data)
		case wire.Assertion:
			m.reportAssertions(frame, false)
		case wire.Used:
			m.record.add(frame)
		default:
			m.reportSyscall(frame)
		}
	}
	return nil
}

// runToEnd blocks the coordinator while a supervisor runs that takes no steps. Its mounts are the coordinator's.
func (m *machine) runToEnd(command []string) error {
	log, err := newLogFile()
	if err != nil {
		return err
	}
	defer log.close()

	c := child{log: log, isSupervisor: true, sharesMounts: true}
	if err := c.start(m, supervisor.Executable, command, supervisor.Environment); err != nil {
		return err
	}
	if status, _ := c.reap(0); status != 0 {
		var output strings.Builder
		log.moveTo(&output)
		return errors.New(harness.Excerpt(output.String()))
	}
	return nil
}
