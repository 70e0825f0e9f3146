package plans

import (
	"strings"
	"testing"
)

func TestTheVariablesOfAPlanHaveALimit(t *testing.T) {
	t.Setenv("LARGE", strings.Repeat("a", 30_000))
	if _, err := Parse([]byte("run: server {env:LARGE}"), "plan.yaml"); err != nil {
		t.Error(err)
	}
	_, err := Parse([]byte("run: [&a '{env:LARGE}'"+strings.Repeat(", *a", 150)+"]"), "plan.yaml")
	if err == nil || !strings.Contains(err.Error(), "with its variables expanded, plan.yaml is larger than the limit of 4 MB") {
		t.Errorf("got %v", err)
	}
}
