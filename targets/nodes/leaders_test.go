package nodes

import (
	"strings"
	"testing"
)

func TestElect(t *testing.T) {
	for reported, want := range map[string]string{
		"n2":                      "n2",       // the others know nothing
		"n1|n1|n3|n3|n3":          "n3",       // a minority follows the old leader
		"n3|n1":                   "n1 n3",    // each primary names itself
		"n1 n2 n3|n1 n2 n3|n1 n4": "n1 n2 n3", // one node has missed a failover
	} {
		var answers [][]string
		for answer := range strings.SplitSeq(reported, "|") {
			answers = append(answers, strings.Fields(answer))
		}
		if got := strings.Join(elect(Names(5), answers), " "); got != want {
			t.Errorf("%s elects %s, want %s", reported, got, want)
		}
	}
}
