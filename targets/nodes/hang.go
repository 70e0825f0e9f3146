package nodes

import (
	"context"
	"errors"
	"sync"

	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
)

// CanHangDisk returns an error if the node's disk cannot block syncs.
func (s *storage) CanHangDisk() error { return s.node.machine.CanHangDisk() }

// HangDisk blocks every sync of the node's disk. A disk that was blocked several times must be revived as often.
func (s *storage) HangDisk(ctx context.Context) error {
	s.node.logs.reportEarlierFailures(ctx)
	return s.node.machine.HangDisk(ctx)
}

// ReviveDisk undoes one HangDisk.
func (s *storage) ReviveDisk(ctx context.Context) error { return s.node.machine.ReviveDisk(ctx) }

// HeldWrites returns how many syncs have been blocked since the cluster started.
func (s *storage) HeldWrites(ctx context.Context) (int64, error) {
	return s.node.machine.HeldWrites(ctx)
}

// kill kills a process, even one that waits for a disk that hangs.
func (n *Node) kill(ctx context.Context, id string) error {
	if n.isServer(id) {
		n.lifecycle.abortComeback()
	}
	if now, err := n.cluster.host.State(ctx, id); err == nil && now.Running {
		n.kills.add(id)
	}
	return n.storage.relaxed(ctx, disk.Killable, func() error {
		err := n.cluster.host.End(ctx, id, "KILL")
		if n.isServer(id) {
			n.commands.kill(ctx)
		}
		return err
	})
}

// freeze pauses a process. A container cannot be frozen while it waits for its disk, so the blocked syncs complete first.
func (n *Node) freeze(ctx context.Context, id string) error {
	return n.storage.relaxed(ctx, disk.Working, func() error {
		err := n.cluster.host.Pause(ctx, id)
		if err == nil && n.isServer(id) {
			err = n.commands.pause(ctx, true)
		}
		return err
	})
}

func (s *storage) relaxed(ctx context.Context, mode disk.Mode, do func() error) error {
	if m, isReal := s.node.machine.(agentMachine); isReal {
		return m.hang.relax(ctx, mode, do)
	}
	return do()
}

// CanHangDisk returns an error unless the node has the disk that also simulates power loss.
func (m agentMachine) CanHangDisk() error {
	if !m.node.cluster.env.DisksHang {
		return errors.New("the cluster was started without support for blocking disk writes")
	}
	return m.node.cluster.host.CanForget()
}

func (m agentMachine) HangDisk(ctx context.Context) error {
	if err := m.CanHangDisk(); err != nil {
		return err
	}
	return m.hang.count(ctx, disk.Hanging, 1)
}

func (m agentMachine) ReviveDisk(ctx context.Context) error {
	return m.hang.count(ctx, disk.Hanging, -1)
}

func (m agentMachine) HeldWrites(ctx context.Context) (int64, error) {
	return m.node.place.Agent.SetDiskMode(ctx, "")
}

// diskHang derives the mode of a real node's disk from all that is going on at the same time.
type diskHang struct {
	agent *agent.Client

	mu     sync.Mutex // held until the agent has responded
	wanted map[disk.Mode]int
	mode   disk.Mode // "" if that is unknown after an error
}

func newDiskHang(a *agent.Client) *diskHang {
	return &diskHang{agent: a, wanted: map[disk.Mode]int{}, mode: disk.Working}
}

func (h *diskHang) isHanging() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.wanted[disk.Hanging] > 0
}

// count changes how many callers want a mode, and applies the result. After an error the caller must still undo its change.
func (h *diskHang) count(ctx context.Context, wanted disk.Mode, by int) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.wanted[wanted] = max(h.wanted[wanted]+by, 0)

	mode := disk.Hanging
	switch {
	case h.wanted[disk.Hanging] == 0, h.wanted[disk.Working] > 0:
		mode = disk.Working
	case h.wanted[disk.Killable] > 0:
		mode = disk.Killable
	}
	if mode == h.mode {
		return nil
	}

	h.mode = ""
	if _, err := h.agent.SetDiskMode(ctx, mode); err != nil {
		return err
	}
	h.mode = mode
	return nil
}

// relax calls do with a disk that hangs in a milder mode. Without that, another fault would wait for the disk, and keep the disk's
// own fault from being healed.
func (h *diskHang) relax(ctx context.Context, mode disk.Mode, do func() error) error {
	err := h.count(ctx, mode, 1)
	if err == nil {
		err = do()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoLimit)
	defer cancel()
	return errors.Join(err, h.count(ctx, mode, -1))
}
