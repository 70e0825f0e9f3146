package simnet

import "time"

func expired(deadline time.Time) bool { return !deadline.IsZero() && !time.Now().Before(deadline) }

// SetDeadline implements net.Conn.
func (c *Conn) SetDeadline(t time.Time) error {
	_ = c.SetReadDeadline(t)
	return c.SetWriteDeadline(t)
}

// SetWriteDeadline implements net.Conn.
func (c *Conn) SetWriteDeadline(t time.Time) error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.writeDeadline = t
	return nil
}

// SetReadDeadline implements net.Conn.
func (c *Conn) SetReadDeadline(t time.Time) error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.readDeadline = t
	c.setReadTimer()
	return nil
}

// setReadTimer ensures that blocked readers wake up at the deadline. Programs often extend the deadline before each read, so a timer
// that is due too early is left alone, and is set again when it fires.
func (c *Conn) setReadTimer() {
	if c.readers == 0 || c.readDeadline.IsZero() {
		return
	}
	if !c.readTimerDue.IsZero() && !c.readTimerDue.After(c.readDeadline) {
		return
	}

	c.readTimerDue = c.readDeadline
	if c.readTimer == nil {
		c.readTimer = time.AfterFunc(time.Until(c.readDeadline), c.checkReadDeadline)
	} else {
		c.readTimer.Reset(time.Until(c.readDeadline))
	}
}

func (c *Conn) checkReadDeadline() {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	c.readTimerDue = time.Time{}
	if expired(c.readDeadline) {
		c.readable.Broadcast()
	} else {
		c.setReadTimer()
	}
}
