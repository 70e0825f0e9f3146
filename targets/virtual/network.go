package virtual

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// outside is the name of the host on which all clients run.
const outside = "clients"

// The latency of a link without faults, one way.
const (
	leastLatency = 200 * time.Microsecond
	mostLatency  = time.Millisecond
)

// headerSize is added to the size of everything that is sent.
const headerSize = 40

// A lost parcel is sent again after firstResend, and then after twice as long each time, as TCP does. It arrives at the
// latest when it would be sent again after lastResend, so that a connection soon recovers when no more is lost.
const (
	firstResend = 200 * time.Millisecond
	lastResend  = 10 * time.Second
	mostBackoff = time.Second // after a cut, like the nodes in containers
)

// network is the hosts of a cluster and the links between them. Its lock guards everything in the cluster but the
// disks. It is never held while waiting for anything but a sync.Cond.
type network struct {
	mu       sync.Mutex
	links    map[harness.Link]*link
	machines map[string]*Machine // that run, by name
	ports    int                 // the last one that a dialling side got
}

func (w *network) lock() (unlock func()) {
	w.mu.Lock()
	return w.mu.Unlock
}

// link is one direction between two hosts.
type link struct {
	harness.Link
	rng            *rand.Rand
	cuts, refusals int
	slower         time.Duration // than a usual link
	shaping        harness.Shaping
	idle           time.Time // when everything has passed that was sent at the limited rate
	streams        []*stream // of connections that are open, or from which something is still to arrive
	traffic        harness.Traffic
}

// newNetwork links the hosts. Some links are slower than usual, by less than the given time.
func newNetwork(names []string, seed uint64, slower time.Duration) *network {
	w := &network{links: map[harness.Link]*link{}, machines: map[string]*Machine{}}
	hosts := append([]string{outside}, names...)
	for i, from := range hosts {
		for j, to := range hosts {
			l := harness.Link{From: from, To: to}
			rng := rand.New(rand.NewPCG(seed, uint64(i*len(hosts)+j)))
			w.links[l] = &link{Link: l, rng: rng}
			if slower > 0 {
				w.links[l].slower = time.Duration(rng.Int64N(int64(slower)))
			}
		}
	}
	return w
}

// stream is one direction of a connection.
type stream struct {
	network *network
	link    *link
	ends    [2]*conn
	flight  []parcel  // sent, but not arrived; in order
	last    time.Time // when the last one arrives
}

// parcel is something on its way.
type parcel struct {
	size   int64
	held   time.Time // when it was sent over a cut link, or when the link was cut while it was on its way
	at     time.Time // of its arrival, unless the link is cut
	arrive func()    // is called with the lock held
}

// send lets something arrive after the latency of the link, or after a cut. The caller holds the lock.
func (s *stream) send(size int, arrive func()) {
	s.flight = append(s.flight, parcel{size: headerSize + int64(size), arrive: arrive})
	if p := &s.flight[len(s.flight)-1]; s.link.cuts > 0 {
		s.link.traffic.Held += p.size
		p.held = time.Now()
	} else {
		s.schedule(p)
	}
}

func (s *stream) schedule(p *parcel) {
	now := time.Now()
	p.at = now.Add(s.link.lag(p.size, now))
	if !p.at.After(s.last) {
		p.at = s.last.Add(1)
	}
	s.last = p.at
	if s.link.shaping != (harness.Shaping{}) {
		s.link.traffic.Delayed += p.size
	}
	time.AfterFunc(p.at.Sub(now), s.deliver)
}

// resume delivers what a cut has held. As in TCP, the sender tries the oldest again after firstResend, and then after twice as long
// each time, up to mostBackoff. So a new connection may be faster than one that was open before the cut.
func (s *stream) resume() {
	if len(s.flight) == 0 {
		return
	}
	now, again := time.Now(), s.flight[0].held
	for wait := firstResend; !again.IsZero() && again.Before(now); wait = min(2*wait, mostBackoff) {
		again = again.Add(wait)
	}
	if again.After(s.last) {
		s.last = again
	}
	for i := range s.flight {
		s.schedule(&s.flight[i])
	}
}

// lag returns how long a parcel takes.
func (l *link) lag(size int64, now time.Time) time.Duration {
	s := l.shaping
	lag := leastLatency + time.Duration(l.rng.Int64N(int64(mostLatency-leastLatency))) + l.slower + s.Delay
	if s.Jitter > 0 {
		lag += time.Duration(l.rng.Int64N(2*int64(s.Jitter)+1)) - s.Jitter
	}
	for wait := firstResend; s.Loss > 0 && wait < lastResend && l.rng.Float64() < s.Loss; wait *= 2 {
		l.traffic.Lost += size
		lag += wait
	}
	if s.Rate > 0 {
		if l.idle.Before(now) {
			l.idle = now
		}
		l.idle = l.idle.Add(time.Duration(float64(size) / float64(s.Rate) * float64(time.Second)))
		lag += l.idle.Sub(now)
	}
	return max(lag, 0)
}

// deliver lets everything arrive that is due.
func (s *stream) deliver() {
	s.network.mu.Lock()
	defer s.network.mu.Unlock()
	for now := time.Now(); len(s.flight) > 0 && s.link.cuts == 0 && !s.flight[0].at.After(now); {
		p := s.flight[0]
		s.flight[0] = parcel{}
		s.flight = s.flight[1:]
		s.link.traffic.Passed += p.size
		p.arrive()
	}
	s.tidy()
}

func (l *link) betweenNodes() bool { return l.From != outside && l.To != outside && l.From != l.To }

// on calls do for each link, or for none if one of them does not exist or ctx has ended.
func (w *network) on(ctx context.Context, links []harness.Link, do func(*link)) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range links {
		if w.links[l] == nil {
			return fmt.Errorf("no link from %q to %q", l.From, l.To)
		}
	}
	for _, l := range links {
		do(w.links[l])
	}
	return nil
}

// undo is [network.on] for what must have been done before.
func (w *network) undo(ctx context.Context, links []harness.Link, what string, do func(*link) bool) error {
	missing := 0
	err := w.on(ctx, links, func(l *link) {
		if !do(l) {
			missing++
		}
	})
	if err == nil && missing > 0 {
		err = fmt.Errorf("cannot heal %d of %d links, because they were not %s", missing, len(links), what)
	}
	return err
}

func (l *link) cut() {
	if l.cuts++; l.cuts > 1 {
		return
	}
	l.traffic.Held += l.underway()
	for _, s := range l.streams {
		for i := range s.flight {
			s.flight[i].held = time.Now()
		}
	}
}

// underway returns the size of what has not arrived.
func (l *link) underway() (size int64) {
	for _, s := range l.streams {
		for _, p := range s.flight {
			size += p.size
		}
	}
	return size
}

// mend undoes one cut. It returns false if there is none.
func (l *link) mend() bool {
	if l.cuts == 0 {
		return false
	}
	if l.cuts--; l.cuts > 0 {
		return true
	}
	if l.refusals > 0 {
		l.reset()
		return true
	}
	for _, s := range l.streams {
		s.resume()
	}
	return true
}

func (l *link) refuse() {
	if l.refusals++; l.cuts == 0 {
		l.traffic.Held += l.underway()
		l.reset()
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

// reset breaks every connection that uses the link, in whichever direction it was opened.
func (l *link) reset() {
	for _, s := range slices.Clone(l.streams) {
		l.traffic.Resets++
		s.ends[0].sever()
	}
}

func (l *link) shape(s harness.Shaping) {
	if s.Reset {
		l.reset()
		s.Reset = false
		if s == (harness.Shaping{}) {
			return
		}
	}
	l.shaping = s
}

// around calls do for each link of a node, also for those to its clients. The caller holds the lock.
func (w *network) around(node string, do func(*link)) {
	for _, l := range w.links {
		if l.From == node || l.To == node {
			do(l)
		}
	}
}

// disconnect breaks all connections of a machine. The caller holds the lock.
func (w *network) disconnect(m *Machine) {
	w.around(m.Name(), func(l *link) {
		for _, s := range slices.Clone(l.streams) {
			for _, c := range s.ends {
				if c.owner == m {
					c.abandon(net.ErrClosed)
				}
			}
		}
	})
}

// toClients returns the links between nodes and their clients.
func toClients(nodes []string) []harness.Link {
	var links []harness.Link
	for _, n := range nodes {
		links = append(links, harness.Link{From: outside, To: n}, harness.Link{From: n, To: outside})
	}
	return links
}
