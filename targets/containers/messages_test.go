package containers

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// serverFailure is an error that quotes the log of a server.
type serverFailure struct{ error }

func (f serverFailure) Log() string { return f.Error() }

func (serverFailure) Unwrap() error { return context.Canceled } // so that Explain does not ping Docker

func TestErrorsOfTheEngineAreExplained(t *testing.T) {
	d := &docker{conn: &connection{}}
	for message, words := range map[string]string{
		"write /var/lib/docker/x: no space left on device":                              "free up space",
		"could not find an available, non-overlapping IPv4 address pool among defaults": "capsize clean",
		"all predefined address pools have been fully subnetted":                        "capsize clean",
		`The container name "/x" is already in use by container "y"`:                    "capsize clean",
		"driver failed: Bind for 127.0.0.1:1 failed: port is already allocated":         "run again",
		"OCI runtime create failed: operation not permitted":                            "NET_ADMIN",
	} {
		cause := errors.New(message)
		err := d.Explain(context.Background(), cause)
		if !errors.Is(err, cause) || !strings.Contains(err.Error(), "\n  why    ") || !strings.Contains(err.Error(), words) {
			t.Errorf("%s: explained as\n%v", message, err)
		}
	}
	if err := d.Explain(context.Background(), nodes.ErrUnreachable); !strings.Contains(err.Error(), "run capsize on the Docker host") {
		t.Errorf("an agent out of reach: explained as\n%v", err)
	}
	if err := d.Explain(context.Background(), serverFailure{errors.New("chown /data: operation not permitted")}); errors.As(err, new(advice.Error)) {
		t.Errorf("the server's own error is blamed on Docker:\n%v", err)
	}
	if err := d.Explain(context.Background(), context.Canceled); err != context.Canceled { //nolint:errorlint // the same
		t.Errorf("what needs no explanation got one: %v", err)
	}
}

// Rootless Docker without the cgroup controller cpu refuses a container with any limit of CPU time.
func TestEngineWithoutLimits(t *testing.T) {
	able, unable := &engine.Engine{CPUs: 2, Memory: 1 << 30, LimitsCPU: true, LimitsMemory: true, Freezes: true}, &engine.Engine{CPUs: 2, Memory: 1 << 30}
	for _, e := range []*engine.Engine{able, unable} {
		d := &docker{Job: nodes.Job{Roles: make([]nodes.Role, 1)}, conn: &connection{engine: e}}
		if limited := d.cpuTime() > 0; limited != e.LimitsCPU {
			t.Errorf("%d ns of CPU time on %+v", d.cpuTime(), e)
		}
		if err := d.CanPause(); (err == nil) != (e == able) {
			t.Errorf("a pause on %+v: %v", e, err)
		}
		for _, s := range []harness.Squeeze{{CPUs: 0.5}, {Memory: 64 << 20}} {
			if err := d.CanSqueeze(s); (err == nil) != (e == able) {
				t.Errorf("%+v on %+v: %v", s, e, err)
			}
		}
	}
}
