//go:build linux && (amd64 || arm64)

package lockstep

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/guest/wire"
	"github.com/capsize-dev/capsize/targets/internal/lockstep/supervisor"
)

// initialize gives a new node the files that the Initialize command of a process creates. That takes no simulated time.
//
// The command runs on a machine of its own, with a seed that depends only on the node's name, so all runs of a search get the same
// files, and only the first has to compute them. The coordinator does the same in either case.
func (p *process) initialize() error {
	m := p.machine
	h := m.host
	scratch, err := makeRoot(m.name+".scratch", m.name, h.Names, h.RoleOf(m.name).Spec.Shown)
	if err != nil {
		return err
	}
	defer scratch.remove()

	helper := &machine{host: h, name: m.name, address: m.address, root: scratch}
	if err := cmp.Or(scratch.writeAll(p.spec.Files), helper.mapMemory()); err != nil {
		return err
	}
	seed := sha256.Sum256([]byte(m.name))
	copy(helper.shared.Seed[:], seed[:])
	helper.shared.Now = time.Now().UnixNano()
	helper.shared.WallOffset = int64(h.dateOffset)
	helper.shared.YieldInterval = slices.Max(yieldIntervals)
	helper.shared.Input.Put(launchFrame(p.spec.Initialize, h.environmentOf(p.spec)))

	identity := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, h.Names, p.spec.Files))) // fmt sorts maps
	if err := helper.runToEnd(supervisor.Command(supervisor.Initialize, scratch.dir, m.root.dir, identity)); err != nil {
		return fmt.Errorf("cannot initialize the disk: %w", err)
	}

	for frame := range frames(&helper.shared.Output) {
		switch frame.Kind {
		case wire.Logged:
			_, _ = p.log.Write(frame.Data)
		case wire.Used:
			m.record.add(frame)
		default:
			m.reportSyscall(frame)
		}
	}
	return nil
}

// runToEnd blocks the coordinator while a supervisor runs that takes no steps.
func (m *machine) runToEnd(command []string) error {
	log, err := newLogFile()
	if err != nil {
		return err
	}
	defer log.close()

	c := child{log: log, isSupervisor: true}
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
