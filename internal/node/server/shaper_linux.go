package server

import (
	"math/rand/v2"
	"sync"
	"time"
)

// The limits of a shaper's queue.
const (
	shaperPackets  = 4096
	shaperMinBytes = 128 << 10   // with a rate limit; a packet can be 64 kB long if the kernel merges segments
	shaperBacklog  = time.Second // with a rate limit
)

// shaper delays and rate-limits the packets of one link. A packet is due when it would have been transmitted at the
// rate, plus the delay, but never before the packet ahead of it, so the order is kept.
type shaper struct {
	mu             sync.Mutex
	decider        decider
	rng            *rand.Rand
	shape          Shaping
	held           []heldPacket
	bytes          int       // size of held
	sent           time.Time // when the last packet has been transmitted at the rate
	due            time.Time // when the last held packet is due
	timer          *time.Timer
	delayed, lost  int64 // bytes
	cut            int64 // bytes that were held when the link was cut, or arrived just after
	refusing, over bool
}

// queued reports whether the packets must be queued to user space.
func queued(s Shaping) bool { return s.Delay > 0 || s.Jitter > 0 || s.Rate > 0 }

// decider sends verdicts on queued packets to the kernel: pass or drop.
type decider interface {
	decide(p packet, pass bool)
	decideUpTo(p packet, pass bool)
}

// heldPacket is a packet that waits until it is due.
type heldPacket struct {
	packet
	due time.Time
}

func newShaper(rng *rand.Rand) *shaper { return &shaper{rng: rng} }

// open starts to send verdicts through d.
func (l *shaper) open(d decider) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.decider, l.over = d, false
}

// set changes the delay and the rate of the packets that arrive from now on.
func (l *shaper) set(s Shaping) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s.Rate != l.shape.Rate {
		l.sent = time.Time{}
	}
	l.shape, l.refusing = s, false
}

// release lets all held packets pass, and later ones without delay.
func (l *shaper) release() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shape, l.refusing = Shaping{}, false
	l.empty(true)
}

// discard drops all held packets, because the link was cut.
func (l *shaper) discard() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refusing = true
	l.empty(false)
}

// empty passes or drops all held packets. The caller holds the lock.
func (l *shaper) empty(pass bool) {
	if len(l.held) == 0 {
		return
	}
	l.decider.decideUpTo(l.held[len(l.held)-1].packet, pass)
	for _, p := range l.held {
		l.count(p.packet, pass)
	}
	l.held, l.bytes, l.due = nil, 0, time.Time{}
}

func (l *shaper) count(p packet, passed bool) {
	switch {
	case p.mark == ownMark:
	case passed:
		l.delayed += int64(p.bytes)
	default:
		l.cut += int64(p.bytes)
	}
}

// add handles a packet that has just arrived.
func (l *shaper) add(p packet) {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.refusing: // queued just before the rules cut the link
		l.decider.decide(p, false)
		l.count(p, false)
		return
	case !queued(l.shape) && len(l.held) == 0: // queued just before the rules stopped queuing
		l.decider.decide(p, true)
		return
	case l.full(p):
		l.decider.decide(p, false)
		if p.mark != ownMark {
			l.lost += int64(p.bytes)
		}
		return
	}
	l.due = l.when(p, now)
	l.held = append(l.held, heldPacket{p, l.due})
	l.bytes += p.bytes
	if len(l.held) == 1 {
		l.wake(now)
	}
}

func (l *shaper) full(p packet) bool {
	if len(l.held) >= shaperPackets {
		return true
	}
	most := max(int64(shaperMinBytes), int64(shaperBacklog.Seconds()*float64(l.shape.Rate)))
	most += int64((l.shape.Delay + l.shape.Jitter).Seconds() * float64(l.shape.Rate)) // transmitted, but still delayed
	return l.shape.Rate > 0 && int64(l.bytes+p.bytes) > most
}

// when returns the time at which a packet is due.
func (l *shaper) when(p packet, now time.Time) time.Time {
	at := now
	if l.shape.Rate > 0 {
		if l.sent.After(at) {
			at = l.sent
		}
		at = at.Add(time.Duration(float64(p.bytes) / float64(l.shape.Rate) * float64(time.Second)))
		l.sent = at
	}
	lag := l.shape.Delay
	if j := int64(l.shape.Jitter); j > 0 {
		lag += time.Duration(l.rng.Int64N(2*j+1) - j)
	}
	at = at.Add(max(lag, 0))
	if at.Before(l.due) {
		return l.due
	}
	return at
}

// wake sets the timer for the first held packet. The caller holds the lock.
func (l *shaper) wake(now time.Time) {
	wait := l.held[0].due.Sub(now)
	if l.timer == nil {
		l.timer = time.AfterFunc(wait, l.deliver)
		return
	}
	l.timer.Reset(wait)
}

// deliver lets the packets pass that are due.
func (l *shaper) deliver() {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	n := 0
	for n < len(l.held) && !l.held[n].due.After(now) {
		l.bytes -= l.held[n].bytes
		l.count(l.held[n].packet, true)
		n++
	}
	if n > 0 {
		l.decider.decideUpTo(l.held[n-1].packet, true)
		l.held = l.held[n:]
	}
	if len(l.held) > 0 && !l.over {
		l.wake(now)
	}
}

// close stops the timer. It must be called after release.
func (l *shaper) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	if l.timer != nil {
		l.timer.Stop()
	}
}

// counted returns the bytes that were delayed, lost, and dropped by a cut.
func (l *shaper) counted() (delayed, lost, cut int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.delayed, l.lost, l.cut
}
