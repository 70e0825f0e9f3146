package simnet

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/replay"
)

// The one-way latency of a link without faults.
const (
	MinLatency = 200 * time.Microsecond
	MaxLatency = time.Millisecond
)

// headerSize is added to the size of every segment and datagram.
const headerSize = 40

// maxLossBackoff limits how often packet loss hits one segment, so that connections recover soon after a lossy period.
const maxLossBackoff = 10 * time.Second

// link is one direction between two hosts.
type link struct {
	harness.Link
	rng          *rand.Rand
	extraLatency time.Duration
	cuts         int
	mutes        int // cuts that let handshakes pass
	refusals     int
	isDead       bool  // the receiving host has no power
	outages      int32 // how often the link was cut or refused so far
	shaping      harness.Shaping
	busyUntil    time.Time // when everything that was sent at the limited rate has passed
	streams      []*stream // of connections that are open or still have segments in flight
	traffic      harness.Traffic

	disconnection *disconnection // nil without that fault
}

func (l *link) betweenNodes() bool { return l.From != Clients && l.To != Clients && l.From != l.To }

// announce reports a new message to package replay, and returns its number. Only messages between two nodes have one.
func (l *link) announce(kind replay.Kind, from, to Addr, data []byte) uint32 {
	if !l.betweenNodes() {
		return 0
	}
	return replay.Send(kind, replay.Endpoint(from), replay.Endpoint(to), data)
}

func (l *link) open() bool { return l.cuts == 0 && l.refusals == 0 }

// blocks reports whether a network fault keeps a segment from passing.
func (l *link) blocks(kind segmentKind) bool {
	return l.cuts > 0 || l.mutes > 0 && kind != acceptSegment && kind != refuseSegment
}

// holds reports whether a segment cannot arrive now.
func (l *link) holds(kind segmentKind) bool { return l.isDead || l.blocks(kind) }

// isSilent reports whether not even acknowledgments and keep-alive probes arrive.
func (l *link) isSilent() bool { return l.isDead || l.cuts > 0 }

// refusing reports whether new connections are rejected. A link that is both cut and refused behaves like a cut one.
func (l *link) refusing() bool { return l.refusals > 0 && l.cuts == 0 }

// transitTime returns how long a packet takes, and counts it if shaping delays it. If reliable is set, that includes retransmissions.
func (l *link) transitTime(size int64, now time.Time, reliable bool) time.Duration {
	shaping := l.shaping
	if shaping != (harness.Shaping{}) {
		l.traffic.Delayed += size
	}

	delay := MinLatency + time.Duration(l.rng.Int64N(int64(MaxLatency-MinLatency))) + l.extraLatency + shaping.Delay
	if shaping.Jitter > 0 {
		delay += time.Duration(l.rng.Int64N(2*int64(shaping.Jitter)+1)) - shaping.Jitter
	}

	for backoff := minRetransmitTimeout; reliable && backoff < maxLossBackoff && l.loses(size); backoff *= 2 {
		delay += backoff
	}

	if shaping.Rate > 0 {
		if l.busyUntil.Before(now) {
			l.busyUntil = now
		}
		l.busyUntil = l.busyUntil.Add(time.Duration(float64(size) / float64(shaping.Rate) * float64(time.Second)))
		delay += l.busyUntil.Sub(now)
	}
	return max(delay, 0)
}

// loses decides whether shaping drops one transmission, and counts it if so.
func (l *link) loses(size int64) bool {
	lost := l.shaping.Loss > 0 && l.rng.Float64() < l.shaping.Loss
	if lost {
		l.traffic.Lost += size
	}
	return lost
}

// bytesInFlight returns the size of the segments that have not arrived.
func (l *link) bytesInFlight() (size int64) {
	for _, s := range l.streams {
		for _, seg := range s.inFlight.all() {
			size += seg.size()
		}
	}
	return size
}

func (l *link) cut() {
	l.outages++
	l.cuts++
	if l.cuts > 1 {
		return
	}

	l.traffic.Held += l.bytesInFlight()
	l.holdAll()
}

func (l *link) holdAll() {
	for _, s := range l.streams {
		s.holdAll()
	}
}

// heal undoes one cut. It returns false if there is none.
func (l *link) heal() bool {
	if l.cuts == 0 {
		return false
	}

	l.cuts--
	if l.refusing() {
		l.resetConnections()
	}
	l.limitBackoff()
	return true
}

func (l *link) limitBackoff() {
	for _, s := range l.streams {
		s.limitBackoff()
	}
}

// unmute undoes one mute. It returns false if there is none.
func (l *link) unmute() bool {
	if l.mutes == 0 {
		return false
	}

	l.mutes--
	l.limitBackoff()
	return true
}

func (l *link) refuse() {
	l.outages++
	l.refusals++
	if l.refusing() {
		l.traffic.Held += l.bytesInFlight()
		l.resetConnections()
	}
}

// admit undoes one refusal. It returns false if there is none.
func (l *link) admit() bool {
	if l.refusals == 0 {
		return false
	}
	l.refusals--
	return true
}

// resetConnections breaks every connection that uses the link, in whichever direction it was opened.
func (l *link) resetConnections() {
	for _, s := range slices.Clone(l.streams) {
		l.traffic.Resets++
		s.sender.sever()
	}
}

func (l *link) shape(shaping harness.Shaping) {
	if shaping.Reset {
		l.resetConnections()
		shaping.Reset = false
		if shaping == (harness.Shaping{}) {
			return // a pure reset leaves the earlier shaping in place
		}
	}
	l.shaping = shaping
}
