package record

import (
	"fmt"
	"testing"
)

func TestOptionsOverrides(t *testing.T) {
	own := []Override{
		{Name: "loop_wait", Value: "2", Default: "10", Timeout: true},
		{Name: "fsync", Value: "on", Default: "on"},
		{Name: "names", Value: "*", Default: `""`},
	}
	for _, c := range []struct {
		options Options
		want    string
	}{
		{Options{"Loop-Wait": "10", "fsync": "ON", "names": ""}, `[]`},
		{Options{"loop_wait": "5", "fsync": "off"}, `[loop_wait=5 (default 10) fsync=off (default on) names=* (default "")]`},
		{Options{"b": "", "a": "1", "names": ""}, `[loop_wait=2 (default 10) a=1 b=""]`},
		{nil, `[loop_wait=2 (default 10) names=* (default "")]`}, // last, to show that the others left own unchanged
	} {
		if got := fmt.Sprint(c.options.Overrides(own)); got != c.want {
			t.Errorf("%v: got %s, want %s", c.options, got, c.want)
		}
	}
}
