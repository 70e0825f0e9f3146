package facts

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/history"
)

func TestOnlyElementsIdentifyWrites(t *testing.T) {
	for name, c := range map[string]struct {
		read history.Pair
		want []int64
	}{
		"a set":     {history.Pair{F: "read", Output: []int64{3, 4}}, []int64{3, 4}},
		"a log":     {history.Pair{F: "poll", Output: []any{[]int64{1, 7}, []int64{2}}}, []int64{7}},
		"a counter": {history.Pair{F: "read", Output: int64(3)}, nil},
	} {
		if got := elementsIn(&c.read); !slices.Equal(got, c.want) {
			t.Errorf("%s has the elements %v", name, got)
		}
	}
}
