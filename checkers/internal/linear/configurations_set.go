package linear

// configSet is a set of configurations without those that another one covers.
type configSet struct {
	all      []configuration
	groups   map[group]int32 // of each the last one, plus one; the others follow by next
	extended int             // so many were extended already, and stay as they are
	changes  uint64          // as in configurations
	writes   uint64
	merge    bool
}

// group is what configurations have in common that may cover each other: the value, and which compare-and-sets took
// effect.
type group struct {
	value int32
	done  uint64
}

func (s *configSet) reset(c *configurations) {
	if len(s.groups) > 1<<10 || s.groups == nil {
		s.groups = map[group]int32{}
	}
	clear(s.groups)
	s.all, s.extended, s.changes, s.writes, s.merge = s.all[:0], 0, c.changes, c.writes, c.merge
}

// add adds a configuration unless another one covers it, or in the place of one that it covers. If there are too many
// to tell apart it merges it with one of the same value in which the same operations changed it: what is possible in
// one of them is possible after that.
func (s *configSet) add(n configuration) {
	g := group{n.value, n.done & s.changes &^ s.writes}
	first := s.groups[g]
	for i := first; i > 0; i = s.all[i-1].next {
		o := &s.all[i-1]
		if s.covers(o, &n) {
			return
		}
		if s.merge && (o.done^n.done)&s.changes == 0 {
			n.done |= o.done
			n.unread = (n.unread | o.unread) &^ n.done
			n.used = n.used.least(o.used)
		}
		if int(i) > s.extended && s.covers(&n, o) {
			n.next = o.next
			*o = n
			return
		}
	}
	n.next = first
	s.all = append(s.all, n)
	s.groups[g] = int32(len(s.all))
}

// covers reports whether every order that continues the other configuration, of the same group, continues this one too:
// no more operations changed the value, what took effect there did here or may have, and no more pending operations are
// used.
func (s *configSet) covers(n, other *configuration) bool {
	return n.done&^other.done&s.changes == 0 && (other.done|other.unread)&^(n.done|n.unread) == 0 &&
		n.used.within(other.used)
}

// used is how many pending operations of each class took effect: an immutable list, sorted by class.
type used struct {
	class, count int32
	next         *used
}

// of returns how many of a class are used.
func (u *used) of(class int32) int32 {
	for ; u != nil && u.class <= class; u = u.next {
		if u.class == class {
			return u.count
		}
	}
	return 0
}

// with returns the list with one more of a class.
func (u *used) with(class int32) *used {
	switch {
	case u == nil || u.class > class:
		return &used{class, 1, u}
	case u.class == class:
		return &used{class, u.count + 1, u.next}
	}
	return &used{u.class, u.count, u.next.with(class)}
}

// within reports whether no more of any class are used than in another list.
func (u *used) within(other *used) bool {
	for ; u != other && u != nil; u = u.next {
		for other != nil && other.class < u.class {
			other = other.next
		}
		if other == nil || other.class > u.class || other.count < u.count {
			return false
		}
	}
	return true
}

// least returns what both lists use.
func (u *used) least(v *used) *used {
	switch {
	case u == v || u == nil:
		return u
	case v == nil:
		return nil
	case u.class < v.class:
		return u.next.least(v)
	case v.class < u.class:
		return u.least(v.next)
	}
	return &used{u.class, min(u.count, v.count), u.next.least(v.next)}
}
