package history

import "time"

// Timed reports whether the times of the operation are worth showing. The events of a file without times are placed
// 1 ns apart, and a logical clock is hardly faster. Such times only give an order, so a history counts as timed where
// its clock has advanced by at least a microsecond per event.
func (p Pair) Timed() bool {
	event, at := p.Index, p.Call
	if p.Returned() {
		event, at = p.End, p.Return
	}
	return int64(at/time.Microsecond) >= int64(max(event, 1))
}
