package investigate

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"time"

	"github.com/capsize-dev/capsize/internal/host/store"
)

// Difference is the result of comparing two histories, byte for byte.
type Difference struct {
	Differs bool
	At      time.Duration // of the earliest line that only one of them has
}

// CompareHistories compares the histories of two runs.
func CompareHistories(one, other store.Folder) (Difference, error) {
	first, err := os.ReadFile(one.Path(store.HistoryFile))
	if err != nil {
		return Difference{}, err
	}
	second, err := os.ReadFile(other.Path(store.HistoryFile))
	if err != nil || bytes.Equal(first, second) {
		return Difference{}, err
	}

	common := 0
	for common < min(len(first), len(second)) && first[common] == second[common] {
		common++
	}
	lineStart := bytes.LastIndexByte(first[:common], '\n') + 1
	at := min(timeOfFirstLine(first[lineStart:]), timeOfFirstLine(second[lineStart:]))
	if at == never {
		at = 0
	}
	return Difference{Differs: true, At: at}, nil
}

// never is later than everything in a run.
const never = time.Duration(math.MaxInt64)

// timeOfFirstLine returns never if the text does not begin with a whole line of a history.
func timeOfFirstLine(text []byte) time.Duration {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	var op struct{ T time.Duration }
	if json.Unmarshal(line, &op) != nil {
		return never
	}
	return op.T
}
