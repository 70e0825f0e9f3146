package virtualtime

import (
	"encoding/binary"
	"os"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// dueFile tells a child when the strikes come that are to come before an event. The child learns it in this way, and not from its
// input, because the file has the same length in all runs of a test: so they are the same up to such a strike. It is among the
// temporary files until the child has read it.
const dueFile = tempFolder + "/due"

// foreseen returns the strikes that are to come before an event.
func foreseen(schedule [][]harness.Strike) (all []*harness.Strike) {
	for _, lane := range schedule {
		for i := range lane {
			if lane[i].When.After < 0 {
				all = append(all, &lane[i])
			}
		}
	}
	return all
}

// allDue reports whether the time of every strike before an event is known.
func allDue(schedule [][]harness.Strike) bool {
	return !slices.ContainsFunc(foreseen(schedule), func(s *harness.Strike) bool { return s.Due == 0 })
}

// duesOf returns what [dueFile] has for a schedule. It is empty if no strike is to come before an event.
func duesOf(schedule [][]harness.Strike) (text []byte) {
	for _, s := range foreseen(schedule) {
		text = binary.LittleEndian.AppendUint64(text, uint64(s.Due))
		text = binary.LittleEndian.AppendUint64(text, uint64(s.Next))
	}
	return text
}

// withDues returns the test of a child with what [dueFile] has.
func withDues(test harness.Test) harness.Test {
	path := childFolder().Path(dueFile)
	text, err := os.ReadFile(path)
	if err != nil {
		return test
	}
	_ = os.Remove(path)
	schedule, err := harness.Plan(test)
	if err != nil {
		return test // to record it fails in the same way
	}
	for i, s := range foreseen(schedule) {
		s.Due = time.Duration(binary.LittleEndian.Uint64(text[16*i:]))
		s.Next = int(binary.LittleEndian.Uint64(text[16*i+8:]))
	}
	test.Schedule = schedule
	return test
}
