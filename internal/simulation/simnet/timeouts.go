package simnet

import (
	"syscall"
	"time"
)

// Timeouts holds the socket options with which a connection fails sooner than by Linux's limit on retransmissions. See tcp(7).
type Timeouts struct {
	User      time.Duration // TCP_USER_TIMEOUT; 0 if it is not set
	KeepAlive KeepAlive
}

// KeepAlive says how an idle connection is probed. The zero value sends no probes.
type KeepAlive struct {
	Idle, Interval time.Duration
	Probes         int
}

// GoTimeouts are the defaults of package net. The connections of clients have them.
var GoTimeouts = Timeouts{KeepAlive: KeepAlive{Idle: 15 * time.Second, Interval: 15 * time.Second, Probes: 9}}

// SetTimeouts changes the timeouts of this end. When one expires, the end fails with syscall.ETIMEDOUT, and the peer is not told.
func (c *Conn) SetTimeouts(timeouts Timeouts) {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.setTimeouts(timeouts)
}

func (c *Conn) setTimeouts(timeouts Timeouts) {
	c.timeouts = timeouts
	if c.out.retry.isActive() {
		c.out.setRetryTimer()
	}
	if idle := timeouts.KeepAlive.Idle; idle > 0 && c.err == nil {
		c.setKeepAliveTimer(idle - time.Since(c.lastHeard))
	}
}

func (c *Conn) setKeepAliveTimer(delay time.Duration) {
	if c.keepAliveTimer == nil {
		c.keepAliveTimer = time.AfterFunc(delay, c.keepAlive)
	} else {
		c.keepAliveTimer.Reset(delay)
	}
}

// keepAlive sends a probe if the connection is idle, and ends the connection if too many have gone unanswered.
func (c *Conn) keepAlive() {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	config := c.timeouts.KeepAlive
	silence := time.Since(c.lastHeard)

	switch {
	case c.err != nil || config.Idle == 0:
	case c.out.retry.isActive(): // retransmissions have their own limits
		c.setKeepAliveTimer(config.Idle)
	case silence < config.Idle:
		c.unansweredProbes = 0
		c.setKeepAliveTimer(config.Idle - silence)
	case c.hasProbedEnough(silence):
		c.vanish(syscall.ETIMEDOUT)
	case c.probe():
		c.unansweredProbes = 0
		c.setKeepAliveTimer(config.Idle)
	default:
		c.unansweredProbes++
		c.setKeepAliveTimer(config.Interval)
	}
}

// hasProbedEnough reports whether keep-alive gives up. TCP_USER_TIMEOUT overrides the number of probes.
func (c *Conn) hasProbedEnough(silence time.Duration) bool {
	if c.timeouts.User > 0 {
		return c.unansweredProbes > 0 && silence >= c.timeouts.User
	}
	return c.unansweredProbes >= c.timeouts.KeepAlive.Probes
}

// probe sends a segment without new data, and reports whether the peer's kernel responds. One that has forgotten the connection responds
// with a reset.
func (c *Conn) probe() bool {
	if c.out.link.isSilent() || c.peer.out.link.isSilent() {
		return false
	}

	if c.peer.hasVanished {
		c.peer.out.send(resetSegment, nil)
	}
	c.lastHeard = time.Now()
	return true
}

// limitFullWindow ends the connection if the peer reads nothing for TCP_USER_TIMEOUT, until stop is called.
func (c *Conn) limitFullWindow() (stop func()) {
	timeout := c.timeouts.User
	if timeout == 0 {
		return func() {}
	}

	var timer *time.Timer
	unread := c.unread
	timer = time.AfterFunc(timeout+minRetransmitTimeout, func() { // Linux counts from its first window probe
		c.network.mu.Lock()
		defer c.network.mu.Unlock()
		if c.unread >= unread {
			c.vanish(syscall.ETIMEDOUT)
			return
		}
		unread = c.unread
		timer.Reset(timeout)
	})
	return func() { timer.Stop() }
}

// vanish makes this end unusable and forgets the connection, without telling the peer. What is on the wire still arrives.
func (c *Conn) vanish(err error) {
	c.fail(err)
	c.hasVanished = true
	c.out.retry.stop()
	if c.out.hasHeld() {
		c.out.drop()
	}
}
