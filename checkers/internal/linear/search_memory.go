package linear

import "slices"

// toggle puts an operation into the hash of a set, or takes it out.
func toggle(hash *[2]uint64, i int32) {
	hash[0] ^= mix(uint64(i)*2 + 1)
	hash[1] ^= mix(uint64(i)*2 + 0x5851f42d4c957f2d)
}

// mix spreads a number over 64 bits (Steele, Lea & Flood 2014).
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// configuration identifies the state and the operations placed, except pending ones.
func (s *Search) configuration() [2]uint64 {
	return [2]uint64{s.hash[0] ^ mix(^uint64(uint32(s.state))), s.hash[1] + mix(uint64(uint32(s.state))<<32|7)}
}

// wholeConfiguration identifies the pending ones too.
func (s *Search) wholeConfiguration() [2]uint64 {
	id := s.configuration()
	return [2]uint64{id[0] ^ mix(s.extraHash[0]), id[1] + mix(s.extraHash[1])}
}

// manyExtra is how many pending operations have to be placed for it to be cheaper to remember exactly which they are
// than to compare how many.
const manyExtra = 24

// remember notes that no order was found from here.
func (s *Search) remember() {
	if len(s.extra) > manyExtra {
		s.dead.add(s.wholeConfiguration(), nil)
		return
	}
	s.uses = s.uses[:0]
	s.round++
	for _, class := range s.extra {
		if s.met[class] != s.round {
			s.met[class] = s.round
			s.uses = append(s.uses, use{class, int32(s.pending[class].placed)})
		}
	}
	s.dead.add(s.configuration(), s.uses)
}

// isDeadEnd reports whether it is known that there is no order from here.
func (s *Search) isDeadEnd() bool {
	return s.dead.has(s.configuration(), s.pending) ||
		len(s.extra) > manyExtra && s.dead.has(s.wholeConfiguration(), s.pending)
}

// use is how many pending operations of a class were placed.
type use struct{ class, placed int32 }

// deadEnds are configurations from which there is no order: an open hash table, at most half full. Where there is none
// after some pending operations were placed, there is none after the same or more of each class either.
type deadEnds struct {
	ids   [][2]uint64 // the zero value is empty
	first []int32     // by place: its first record; always, or none
	used  int

	records []record
	uses    []use
}

// record is which pending operations were placed at a dead end: uses[from:to]. next is another one of the same
// configuration.
type record struct{ from, to, next int32 }

const (
	minDeadEnds = 1 << 10
	always      = -1 // no pending operation was placed: it is a dead end whichever are
	none        = -2 // the end of the records
)

func (d *deadEnds) reset() {
	if len(d.ids) > 64*minDeadEnds {
		d.ids, d.first, d.records, d.uses = nil, nil, nil, nil
	}
	if d.used > 0 {
		clear(d.ids)
	}
	d.used, d.records, d.uses = 0, d.records[:0], d.uses[:0]
}

func (d *deadEnds) bytes() int64 {
	return int64(len(d.ids))*20 + int64(cap(d.records))*12 + int64(cap(d.uses))*8
}

// growth is by how many bytes it may grow before the budget is looked at again.
func (d *deadEnds) growth() int64 {
	grow := int64(0)
	if 2*(d.used+checkEvery) >= len(d.ids) {
		grow += 2 * int64(len(d.ids)) * 20
	}
	if len(d.records)+checkEvery >= cap(d.records) {
		grow += int64(cap(d.records)) * 12
	}
	if len(d.uses)+checkEvery >= cap(d.uses) {
		grow += int64(cap(d.uses)) * 8
	}
	return grow
}

// place returns where a configuration is, or the empty place where it belongs.
func (d *deadEnds) place(id [2]uint64) uint64 {
	mask := uint64(len(d.ids) - 1)
	for at := id[0] & mask; ; at = (at + 1) & mask {
		if e := &d.ids[at]; *e == id || *e == [2]uint64{} {
			return at
		}
	}
}

func (d *deadEnds) has(id [2]uint64, now []pendingClass) bool {
	if d.used == 0 {
		return false
	}
	at := d.place(id)
	if d.ids[at] != id {
		return false
	}
	for n := d.first[at]; n != always; {
		if n == none {
			return false
		}
		r := &d.records[n]
		if !slices.ContainsFunc(d.uses[r.from:r.to], func(u use) bool { return now[u.class].placed < int(u.placed) }) {
			return true
		}
		n = r.next
	}
	return true
}

func (d *deadEnds) add(id [2]uint64, uses []use) {
	if 2*(d.used+1) > len(d.ids) {
		d.grow()
	}
	at := d.place(id)
	if d.ids[at] != id {
		d.ids[at], d.first[at] = id, none
		d.used++
	}
	switch {
	case len(uses) == 0:
		d.first[at] = always
	case d.first[at] != always:
		from := int32(len(d.uses))
		d.uses = append(d.uses, uses...)
		d.records = append(d.records, record{from, int32(len(d.uses)), d.first[at]})
		d.first[at] = int32(len(d.records) - 1)
	}
}

func (d *deadEnds) grow() {
	ids, first := d.ids, d.first
	n := max(2*len(ids), minDeadEnds)
	d.ids, d.first = make([][2]uint64, n), make([]int32, n)
	for i, id := range ids {
		if id != [2]uint64{} {
			at := d.place(id)
			d.ids[at], d.first[at] = id, first[i]
		}
	}
}
