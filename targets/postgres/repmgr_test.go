package postgres

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/internal/testing/securedtest"
)

func TestRepmgrFailover(t *testing.T) {
	const automatic = `failover='automatic'
conninfo='host=pg-1 connect_timeout=1'
reconnect_attempts = 2
reconnect_interval=3 # reconnect_interval=9`
	for want, c := range map[time.Duration]struct {
		env  map[string]string
		file string
	}{
		86 * time.Second: {},
		47 * time.Second: {env: map[string]string{"BITNAMI_APP_NAME": "postgresql-repmgr"}},
		26 * time.Second: {env: map[string]string{"REPMGR_RECONNECT_ATTEMPTS": "1"}},
		21 * time.Second: {file: automatic},
		0:                {file: "node_id=1"},
	} {
		if got := repmgrFailover(securedtest.Launch(c.env, map[string]string{"/etc/repmgr.conf": c.file})); got != want {
			t.Errorf("%+v: got %s, want %s", c, got, want)
		}
	}
}
