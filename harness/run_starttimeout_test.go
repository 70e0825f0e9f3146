package harness

import (
	"testing"
	"time"
)

func TestTheDefaultStartTimeoutFollowsFromTheUsualStart(t *testing.T) {
	for name, c := range map[string]struct {
		startup, set, want time.Duration
		runtime            string
	}{
		"a quick start":               {startup: 3 * time.Second, want: time.Minute},
		"a slow start":                {startup: 45 * time.Second, want: 3 * time.Minute},
		"a quick start in containers": {runtime: ContainerRuntime, want: 5 * time.Minute},
		"a slow start in containers":  {startup: 45 * time.Second, runtime: ContainerRuntime, want: 7 * time.Minute},
		"the user's timeout":          {startup: 45 * time.Second, set: time.Second, want: time.Second},
	} {
		test := fakeTest(t)
		test.Target = describedTarget{about: About{Startup: c.startup}}
		test.Runtime = c.runtime
		test.StartTimeout = c.set
		if got, err := test.withDefaults(); err != nil || got.StartTimeout != c.want {
			t.Errorf("%s: got %s, want %s; error %v", name, got.StartTimeout, c.want, err)
		}
	}
}
