package record

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness/consistency"
)

func TestParseNeeds(t *testing.T) {
	const text = "linearizable,durable,available=99.5%,recovery=5s,p99=50ms"
	n, err := ParseNeeds(text)
	if err != nil || n.String() != text || !slices.Equal(n.Guarantees, []consistency.Guarantee{consistency.Linearizable, consistency.Durable}) {
		t.Errorf("%+v, %q, %v", n, n, err)
	}
	for _, bad := range []string{"linearizible", "available=99", "available=0%", "available=101%", "recovery=5", "p99=-1s",
		"speed=3", "recovery", "=5s"} {
		if n, err := ParseNeeds(bad); err == nil {
			t.Errorf("%q was read as %+v", bad, n)
		}
	}
	if n, err := ParseNeeds(""); err != nil || n.Given() {
		t.Errorf("nothing was read as %+v, %v", n, err)
	}
}
