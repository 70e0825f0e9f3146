package postgres

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/datastore"
)

func TestPatroniGivesUpOnlyIfEtcdFailsAtItsStart(t *testing.T) {
	const (
		starting = `File "patroni/dcs/etcd3.py", line 711, in __init__` + "\n"
		running  = `File "patroni/dcs/etcd3.py", line 865, in touch_member` + "\n"
	)
	for log, want := range map[string]bool{
		starting + "urllib3.exceptions.MaxRetryError": true,
		starting + "etcd.EtcdConnectionFailed":        true,
		starting + "KeyError":                         false,
		running + "etcd.EtcdConnectionFailed":         false,
	} {
		if got := datastore.Target(Protocol(), patroniLayout("patroni", "", true)).Spec.GaveUpJoining(log); got != want {
			t.Errorf("GaveUpJoining(%q) = %t", log, got)
		}
	}
}
