package zookeeper

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestLeaseNeedsItsSessionTimeout(t *testing.T) {
	for _, c := range []struct {
		options harness.Options
		allowed bool
	}{
		{nil, true},
		{harness.Options{"tickTime": "2000"}, true},
		{harness.Options{"tickTime": "100"}, false},
		{harness.Options{"tickTime": "100", "maxSessionTimeout": "4500"}, true},
		{harness.Options{"tickTime": "3000", "minSessionTimeout": "-1"}, false},
	} {
		if err := checkSessionTimeout(4500*time.Millisecond, c.options); (err == nil) != c.allowed {
			t.Errorf("%v: %v", c.options, err)
		}
	}
}
