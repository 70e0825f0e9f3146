package linear

// linkedList is some operations in some order. Each can be removed in O(1), and restored as long as that happens in the
// opposite order (Knuth 2000, "dancing links").
type linkedList struct {
	next, prev []int32 // by operation; the last place is the end
}

// fill makes it the list of some of n operations.
func (l *linkedList) fill(n int, order []int32) {
	l.next, l.prev = resized(l.next, n+1, -1), resized(l.prev, n+1, -1)
	end := int32(n)
	last := end
	for _, i := range order {
		l.next[last], l.prev[i] = i, last
		last = i
	}
	l.next[last], l.prev[end] = end, last
}

func (l *linkedList) end() int32  { return int32(len(l.next) - 1) }
func (l *linkedList) empty() bool { return l.next[l.end()] == l.end() }

// first returns the first operation, -1 where there is none; after the one behind another, or behind the end: the
// first.
func (l *linkedList) first() int32 { return l.after(l.end()) }

func (l *linkedList) after(i int32) int32 {
	if l.next[i] == l.end() {
		return -1
	}
	return l.next[i]
}

func (l *linkedList) remove(i int32) {
	l.next[l.prev[i]], l.prev[l.next[i]] = l.next[i], l.prev[i]
}

func (l *linkedList) restore(i int32) {
	l.next[l.prev[i]], l.prev[l.next[i]] = i, i
}

// insert puts an operation into a list that is sorted by position.
func (l *linkedList) insert(i int32) {
	before := l.prev[l.end()]
	for before != l.end() && before > i {
		before = l.prev[before]
	}
	l.prev[i], l.next[i] = before, l.next[before]
	l.restore(i)
}
