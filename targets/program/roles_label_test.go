package program

import (
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestRolesKeepTheLabelersOfBuiltInTargets(t *testing.T) {
	for _, roles := range []string{"db: {target: etcd}", "db: {target: etcd, upgrade_to: 3.6.0}", "db: {target: etcd}, locks: {target: etcd}"} {
		test, _ := mustResolveRoles(t, "roles: {"+roles+", "+goApp+"}")
		newLabeler := harness.AboutOf(test.Target).LabelMessages
		if newLabeler == nil {
			t.Fatalf("%s: no labeler", roles)
		}
		if got := newLabeler()(true, []byte("GET /raft/probing HTTP/1.1\r\n\r\n")); got.Kind != "probe" {
			t.Errorf("%s: got %+v, want a probe", roles, got)
		}
	}
}
