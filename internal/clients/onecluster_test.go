package clients

import (
	"strings"
	"testing"
)

func TestTheAdviceForSeparateClustersDoesNotPreferTheFirst(t *testing.T) {
	for want, groups := range map[string][][]string{
		"with --connect node1,node2":                {{"monitor"}, {"node1", "node2"}},
		"with --connect monitor or --connect node1": {{"monitor"}, {"node1"}},
	} {
		if got := refuseSeparate(groups).Error(); !strings.HasSuffix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
