package etcd

import (
	"maps"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/targets/nodes"
)

func TestOptionsReplaceTuning(t *testing.T) {
	m := nodes.Member{
		Tuning:  harness.Tuning{"snapshots": "10", "compaction": "1", "elections": "300ms", harness.SlowDisks: "5ms"},
		Options: record.Options{"snapshot-count": "7", "experimental-compaction-batch-limit": "2"},
	}
	p := processes(m)[0]
	want := map[string]string{"ETCD_SNAPSHOT_CATCHUP_ENTRIES": "10", "ETCD_ELECTION_TIMEOUT": "300", "ETCD_HEARTBEAT_INTERVAL": "30"}
	if !maps.Equal(p.Env, want) {
		t.Errorf("the variables are %v", p.Env)
	}
	if flags := p.Command[len(p.Command)-2:]; !slices.Equal(flags, []string{"--experimental-compaction-batch-limit=2", "--snapshot-count=7"}) {
		t.Errorf("the command is %v", p.Command)
	}

	heartbeats := nodes.Member{Tuning: harness.Tuning{"elections": "300ms"}, Options: record.Options{"heartbeat-interval": "100"}}
	if variables := tuningVariables(heartbeats); len(variables) > 0 {
		t.Errorf("beside an option for the heartbeats, the variables are %v", variables)
	}

	if p := Process(m); len(p.Env) > 0 || !slices.Equal(p.Command, processes(nodes.Member{})[0].Command) {
		t.Errorf("a member for another datastore got that datastore's configuration: %v", p)
	}
}

func TestEachVersionGetsOneSpelling(t *testing.T) {
	for version, want := range map[string]string{
		"3.5.17": "ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT", "3.6.14": "ETCD_COMPACTION_BATCH_LIMIT", "": "ETCD_COMPACTION_BATCH_LIMIT",
	} {
		got := tuningVariables(nodes.Member{Version: version, Tuning: harness.Tuning{"compaction": "1"}})
		if !maps.Equal(got, map[string]string{want: "1"}) {
			t.Errorf("version %q gets %v", version, got)
		}
	}
}

func TestOptionsCannotBreakTheWiring(t *testing.T) {
	for name, refused := range map[string]bool{
		"name": true, "data-dir": true, "initial-cluster": true, "listen-peer-urls": true, "config-file": true, "wal-dir": true,
		"discovery-srv": true, "force-new-cluster": true,
		"snapshot-count": false, "election-timeout": false, "initial-election-tick-advance": false, "unsafe-no-fsync": false,
	} {
		if err := checkOption(name, "1"); (err != nil) != refused {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, word := range wiring(nodes.Member{}) {
		if name, isFlag := strings.CutPrefix(word, "--"); isFlag && checkOption(name, "1") == nil {
			t.Errorf("an option can replace %s", word)
		}
	}
}

func TestPlanTransfer(t *testing.T) {
	three := []*pb.Member{{ID: 1}, {ID: 2}, {ID: 3}}
	for _, test := range []struct {
		members          []*pb.Member
		self, leader, to uint64 // to is 0 if there can be no transfer
	}{
		{three, 1, 2, 1}, {three, 2, 2, 3}, {three, 3, 3, 1}, {three, 1, 0, 0}, {three[:1], 1, 1, 0},
	} {
		from, to, err := planTransfer(test.members, test.self, test.leader)
		if to.GetID() != test.to || (err != nil) != (test.to == 0) || err == nil && from.ID != test.leader {
			t.Errorf("%+v: from %v to %v, %v", test, from, to, err)
		}
	}
}
