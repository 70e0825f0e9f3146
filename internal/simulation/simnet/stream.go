package simnet

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/replay"
)

type segmentKind = replay.Kind

const (
	dataSegment    = replay.Data
	connectSegment = replay.Connect
	acceptSegment  = replay.Accept
	refuseSegment  = replay.Refuse
	finishSegment  = replay.Close
	resetSegment   = replay.Reset
)

// segment is one message of a connection.
type segment struct {
	kind    segmentKind
	number  uint32 // see replay.Send; 0 unless it is between two nodes
	data    []byte
	isHeld  bool      // it was lost, or waits behind a segment that was
	arrival time.Time // unless it is held
}

func (s segment) size() int64 { return headerSize + int64(len(s.data)) }

// stream is one direction of a connection. The callers of its methods hold the network's lock.
type stream struct {
	link        *link
	sender      *Conn
	inFlight    queue[segment]
	lastArrival time.Time
	retry       retransmission
}

// send delivers a segment after the link's latency. If the link holds it, it waits for a retransmission.
func (s *stream) send(kind segmentKind, data []byte) {
	isBehindHeld := s.hasHeld()
	number := s.link.announce(kind, s.sender.local, s.sender.remote, data)
	seg := s.inFlight.push(segment{kind: kind, number: number, data: data})
	if s.link.blocks(kind) {
		s.link.traffic.Held += seg.size()
	}

	switch {
	case s.link.holds(kind) && s.sender.hasVanished:
		s.drop()
	case s.link.holds(kind) || isBehindHeld:
		s.hold(seg)
	default:
		s.schedule(seg)
	}
}

func (s *stream) hasHeld() bool {
	segments := s.inFlight.all()
	return len(segments) > 0 && segments[len(segments)-1].isHeld
}

// holdAll makes the segments in flight wait for a retransmission. An end that has vanished does not retransmit.
func (s *stream) holdAll() {
	if s.sender.hasVanished {
		s.drop()
	}

	segments := s.inFlight.all()
	for i := range segments {
		s.hold(&segments[i])
	}
}

func (s *stream) hold(seg *segment) {
	if !seg.isHeld {
		seg.isHeld = true
		replay.Report(seg.number, replay.Blocked)
		s.awaitAcknowledgment(seg.kind)
	}
}

func (s *stream) schedule(seg *segment) {
	now := time.Now()
	seg.isHeld = false
	seg.arrival = now.Add(s.link.transitTime(seg.size(), now, true))
	if !seg.arrival.After(s.lastArrival) {
		seg.arrival = s.lastArrival.Add(1)
	}
	s.lastArrival = seg.arrival

	alarm := s.sender.network.setAlarm(seg.arrival.Sub(now))
	alarm.stream = s
	s.watchDelay(now)
}

// deliver hands every segment that is due to the receiving end.
func (s *stream) deliver() {
	now := time.Now()
	for !s.inFlight.empty() && !s.inFlight.first().isHeld && !s.inFlight.first().arrival.After(now) {
		if s.link.holds(s.inFlight.first().kind) {
			s.holdAll()
			break
		}

		seg := s.inFlight.pop()
		s.link.traffic.Passed += seg.size()
		s.sender.peer.lastHeard = now
		s.acknowledge(seg.kind, now)
		s.sender.peer.receive(seg)
	}
	s.releaseIfDone()
}

// drop discards the segments in flight.
func (s *stream) drop() {
	for _, seg := range s.inFlight.all() {
		replay.Report(seg.number, replay.Dropped)
	}
	s.inFlight.reset()
	s.retry.stop()
}

// releaseIfDone removes the stream from its link once both ends are unusable and nothing is in flight.
func (s *stream) releaseIfDone() {
	if !s.inFlight.empty() || s.sender.err == nil || s.sender.peer.err == nil {
		return
	}
	s.retry.stop()
	if i := slices.Index(s.link.streams, s); i >= 0 {
		s.link.streams = slices.Delete(s.link.streams, i, i+1)
	}
}
