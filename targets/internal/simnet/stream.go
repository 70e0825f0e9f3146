package simnet

import (
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/replay"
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
	kind      segmentKind
	number    uint32 // see replay.Send; 0 unless it is between two nodes
	data      []byte
	heldSince time.Time // when a partition began to hold it
	arrival   time.Time // unless the link is cut
}

func (s segment) size() int64 { return headerSize + int64(len(s.data)) }

// stream is one direction of a connection. The callers of its methods hold the network's lock.
type stream struct {
	link        *link
	sender      *Conn
	inFlight    queue[segment]
	lastArrival time.Time
}

// send delivers a segment after the link's latency, or after the partition if the link is cut.
func (s *stream) send(kind segmentKind, data []byte) {
	number := s.link.announce(kind, s.sender.local, s.sender.remote, data)
	seg := s.inFlight.push(segment{kind: kind, number: number, data: data})
	if s.link.holds(kind) {
		replay.Report(number, replay.Blocked)
		s.link.traffic.Held += seg.size()
		seg.heldSince = time.Now()
		return
	}
	s.schedule(seg)
}

func (s *stream) schedule(seg *segment) {
	now := time.Now()
	seg.arrival = now.Add(s.link.transitTime(seg.size(), now, true))
	if !seg.arrival.After(s.lastArrival) {
		seg.arrival = s.lastArrival.Add(1)
	}
	s.lastArrival = seg.arrival

	alarm := s.sender.network.setAlarm(seg.arrival.Sub(now))
	alarm.stream = s
}

// retransmit schedules the segments that a partition has held. As in TCP, they wait for the sender's next retry, so a new connection
// may be faster than one that was open before the partition.
func (s *stream) retransmit() {
	if s.inFlight.empty() {
		return
	}

	now := time.Now()
	retry := s.inFlight.first().heldSince
	for backoff := firstBackoff; !retry.IsZero() && retry.Before(now); backoff = min(2*backoff, maxCutBackoff) {
		retry = retry.Add(backoff)
	}
	if retry.After(s.lastArrival) {
		s.lastArrival = retry
	}

	segments := s.inFlight.all()
	for i := range segments {
		s.schedule(&segments[i])
	}
}

// deliver hands every segment that is due to the receiving end.
func (s *stream) deliver() {
	now := time.Now()
	for !s.inFlight.empty() && !s.link.holds(s.inFlight.first().kind) && !s.inFlight.first().arrival.After(now) {
		seg := s.inFlight.pop()
		s.link.traffic.Passed += seg.size()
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
}

// releaseIfDone removes the stream from its link once both ends are unusable and nothing is in flight.
func (s *stream) releaseIfDone() {
	if !s.inFlight.empty() || s.sender.err == nil || s.sender.peer.err == nil {
		return
	}
	if i := slices.Index(s.link.streams, s); i >= 0 {
		s.link.streams = slices.Delete(s.link.streams, i, i+1)
	}
}
