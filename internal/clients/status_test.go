package clients

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestWhatNamesALeader(t *testing.T) {
	nameOf := func(host string) string {
		return map[string]string{"n1": "n1", "n2": "n2", "n3": "n3", "10.77.0.2": "n2"}[host]
	}
	const unknown = "?"
	for response, want := range map[string]string{
		"n2\n": "n2", `"n2:1"`: "n2", "10.77.0.2:6379@16379": "n2", "http://n2:8080/": "n2", "2": "n2", "leader n2, term 3": "n2",
		"n1\nn3": "n1 n3", `["n1","n3"]`: "n1 n3", "1,3": "n1 n3", "": "", "0": "", "-1": "", "null": "",
		"4": unknown, "n9:1": unknown, "true": unknown, `{"leader":"n1","followers":["n2"]}`: unknown,
	} {
		names, understood := leadersIn(response, nodes.Names(3), nameOf)
		got := strings.Join(names, " ")
		if !understood {
			got = unknown
		}
		if got != want {
			t.Errorf("%q names %q, want %q", response, got, want)
		}
	}
}
