package plans_test

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
)

func TestPastedTextIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"run: ./server\ncalls:\n\tread: GET /kv/{key}\n": "plan.yaml:3: the line is indented with a tab",
		"```yaml\ntarget: raft\n```\n":                   "plan.yaml:1: the line is a Markdown code fence",
		"target: raft\nnodes:\u00a03\n":                  "plan.yaml:2: the line has a no-break space",
	} {
		if _, err := plans.Parse([]byte(text), "plan.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestAnEmptyKeyHasNoPairs(t *testing.T) {
	if p, err := plans.Parse([]byte("run: ./server\nheaders:\n"), "plan.yaml"); err != nil || len(p.Headers) > 0 {
		t.Errorf("got %q, %v", p.Headers, err)
	}
}
