package zookeeper

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/record"
)

func TestLeaseNeedsItsSessionTimeout(t *testing.T) {
	for _, c := range []struct {
		options record.Options
		allowed bool
	}{
		{nil, true},
		{record.Options{"tickTime": "2000"}, true},
		{record.Options{"tickTime": "100"}, false},
		{record.Options{"tickTime": "100", "maxSessionTimeout": "4500"}, true},
		{record.Options{"tickTime": "3000", "minSessionTimeout": "-1"}, false},
	} {
		if err := checkSessionTimeout(4500*time.Millisecond, c.options); (err == nil) != c.allowed {
			t.Errorf("%v: %v", c.options, err)
		}
	}
}
