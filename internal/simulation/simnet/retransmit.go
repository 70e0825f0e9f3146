package simnet

import (
	"syscall"
	"time"
)

// These are Linux's defaults.
const (
	minRetransmitTimeout = 200 * time.Millisecond
	maxRetransmitTimeout = 120 * time.Second
	dataRetries          = 15 // tcp_retries2
	orphanRetries        = 8  // tcp_orphan_retries, for a socket that has been closed

	handshakeTimeout        = time.Second
	handshakeLinearTimeouts = 4 // tcp_syn_linear_timeouts
	handshakeLimit          = 127 * time.Second
)

// maxResumeDelay limits how long a connection stays silent after its link has been healed. Linux may take two minutes, unless
// tcp_rto_max_ms is set, but a run would end meanwhile and accuse the system of not recovering.
const maxResumeDelay = 15 * time.Second

// retransmission is the state of a sender that waits for an acknowledgment. On a working link, no time is spent on it.
type retransmission struct {
	since       time.Time // when the oldest unacknowledged segment was sent; zero if there is none
	due         time.Time // of the next attempt
	attempts    int
	isHandshake bool
	timer       *time.Timer
}

func (r *retransmission) isActive() bool { return !r.since.IsZero() }

func (r *retransmission) stop() {
	if r.isActive() {
		r.since = time.Time{}
		r.timer.Stop()
	}
}

// backoff returns the time between the latest attempt and the next one. Linux also sends a tail loss probe, which is left out. If only
// one segment is unacknowledged, that probe postpones all attempts by 0.2 s.
func (r *retransmission) backoff() time.Duration {
	const enoughDoublings = 10
	first, linear := minRetransmitTimeout, 0
	if r.isHandshake {
		first, linear = handshakeTimeout, handshakeLinearTimeouts
	}
	return min(first<<min(max(r.attempts-linear, 0), enoughDoublings), maxRetransmitTimeout)
}

// retryLimit returns for how long Linux retransmits if a sysctl allows this many retries.
func retryLimit(retries int) (limit time.Duration) {
	timeout := minRetransmitTimeout
	for range retries + 1 {
		limit += timeout
		timeout = min(2*timeout, maxRetransmitTimeout)
	}
	return limit
}

// acknowledge handles the acknowledgment of a segment that has just arrived. If that cannot return, the sender's timeouts run.
func (s *stream) acknowledge(kind segmentKind, now time.Time) {
	switch {
	case !s.sender.peer.out.link.isSilent():
		s.sender.lastHeard = now
		if !s.hasHeld() {
			s.retry.stop()
			s.watchDelay(now)
		}
	case s.sender.err == nil:
		s.awaitAcknowledgment(kind)
	}
}

// watchDelay lets TCP_USER_TIMEOUT run while packet loss or latency delays the oldest segment. The other timeouts are longer than any such
// delay.
func (s *stream) watchDelay(now time.Time) {
	if s.sender.timeouts.User > 0 && !s.inFlight.empty() && s.inFlight.first().arrival.Sub(now) > minRetransmitTimeout {
		s.awaitAcknowledgment(s.inFlight.first().kind)
	}
}

// awaitAcknowledgment starts to retransmit, unless the stream does so already. kind is that of the oldest unacknowledged segment.
func (s *stream) awaitAcknowledgment(kind segmentKind) {
	r := &s.retry
	if r.isActive() {
		return
	}

	r.since = time.Now()
	r.attempts = 0
	r.isHandshake = kind == connectSegment || kind == acceptSegment || kind == refuseSegment
	r.due = r.since.Add(r.backoff())
	s.setRetryTimer()
}

func (s *stream) setRetryTimer() {
	r := &s.retry
	wake := r.due
	if deadline, isSet := s.userDeadline(); isSet && deadline.Before(wake) {
		wake = deadline
	}

	if r.timer == nil {
		r.timer = time.AfterFunc(time.Until(wake), s.retransmit)
	} else {
		r.timer.Reset(time.Until(wake))
	}
}

// userDeadline returns when TCP_USER_TIMEOUT ends the connection. For data, Linux counts from the first retransmission timeout.
func (s *stream) userDeadline() (deadline time.Time, isSet bool) {
	timeout := s.sender.timeouts.User
	deadline = s.retry.since.Add(timeout)
	if !s.retry.isHandshake {
		deadline = deadline.Add(minRetransmitTimeout)
	}
	return deadline, timeout > 0
}

func (s *stream) hasTimedOut() bool {
	if deadline, isSet := s.userDeadline(); isSet {
		return !time.Now().Before(deadline)
	}

	limit := s.sender.network.dataLimit
	switch {
	case s.retry.isHandshake:
		limit = handshakeLimit
	case s.sender.closed:
		limit = retryLimit(orphanRetries)
	}
	return time.Since(s.retry.since) >= limit
}

// retransmit makes one attempt to send the held segments, and to get their acknowledgment.
func (s *stream) retransmit() {
	c := s.sender
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	switch {
	case !s.retry.isActive():
		return
	case s.hasTimedOut():
		c.vanish(syscall.ETIMEDOUT)
		return
	}

	s.retry.attempts++
	s.retry.due = time.Now().Add(s.retry.backoff())
	s.setRetryTimer()

	segments := s.inFlight.all()
	if len(segments) == 0 && c.probe() { // only the acknowledgment was lost
		s.retry.stop()
	}
	for i := range segments {
		if s.link.holds(segments[i].kind) {
			break
		}
		if segments[i].isHeld {
			s.schedule(&segments[i])
		}
	}
}

// limitBackoff applies maxResumeDelay to both directions of the connection, because either may wait for a link that has been healed.
func (s *stream) limitBackoff() {
	latest := time.Now().Add(maxResumeDelay)
	for _, direction := range [...]*stream{s, &s.sender.peer.out} {
		if direction.retry.isActive() && direction.retry.due.After(latest) {
			direction.retry.due = latest
			direction.setRetryTimer()
		}
	}
}
