package nodes

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// This file lets the commands in a Compose project's container share the fate of its server where no engine does that.

// commandPrefix is the name of a command's process, whose end is no event. Those that run beside it are command.1, command.2 and so on.
const commandPrefix = "command"

func isCommand(process string) bool { return strings.HasPrefix(process+".", commandPrefix+".") }

// commands are the commands that run beside a node's processes.
type commands struct {
	node *Node

	turn     actionLock // guards the other fields, and is held while commands are started or signalled
	slots    []string   // the ID of each process, or ""; a name is reused so that the host keeps few logs
	isPaused bool
}

// start returns "" if there is no process. The caller must call release when it has read the log.
func (c *commands) start(ctx context.Context, p Process) (id string, release func(), err error) {
	c.turn.Lock()
	defer c.turn.Unlock()
	slot := slices.Index(c.slots, "")
	if slot < 0 {
		slot = len(c.slots)
		c.slots = append(c.slots, "")
	}

	host := c.node.cluster.host
	p.Name = commandPrefix
	if slot > 0 {
		p.Name += "." + strconv.Itoa(slot)
	}
	if id, err = host.MakeProcess(ctx, c.node.name, p); err != nil {
		return "", func() {}, err
	}
	c.slots[slot] = id
	release = func() {
		c.turn.Lock()
		defer c.turn.Unlock()
		c.slots[slot] = ""
	}

	// Starting must not be abandoned halfway, or the process could outlive its caller and block the slot.
	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), longestAsk)
	defer cancel()
	err = host.Start(detached, id)
	if err == nil && c.isPaused {
		err = host.Pause(detached, id)
	}
	return id, release, err
}

// signal calls a method of the host for each command, and records whether new ones must start paused.
func (c *commands) signal(isPaused bool, signal func(id string) error) (err error) {
	if c.node.container() == nil {
		return nil
	}
	c.turn.Lock()
	defer c.turn.Unlock()
	c.isPaused = isPaused
	for _, id := range c.slots {
		if id != "" {
			err = errors.Join(err, signal(id))
		}
	}
	return err
}

func (c *commands) pause(ctx context.Context, isPaused bool) error {
	signal := c.node.cluster.host.Resume
	if isPaused {
		signal = c.node.cluster.host.Pause
	}
	return c.signal(isPaused, func(id string) error { return signal(ctx, id) })
}

// kill ignores errors, because the caller of each command sees the same ones.
func (c *commands) kill(ctx context.Context) {
	_ = c.signal(false, func(id string) error { return c.node.cluster.host.End(ctx, id, "KILL") })
}
