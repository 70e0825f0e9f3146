package nats

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/workloads"
)

// securedServers returns servers with TLS on port 4333. The second one expects the handshake before its greeting.
func securedServers(count int, access nodes.Access, config string) securedtest.Servers {
	access.Port = 4333
	return securedtest.Servers{
		Protocol: Protocol(), Access: access, Image: image, Nodes: count,
		Process: func(m nodes.Member) nodes.Process {
			text := fmt.Sprintf("port: 4333\nserver_name: js-%s\ntls {cert_file: %q, key_file: %[2]q, handshake_first: %t}\n%s",
				m.Name, securedtest.PEMFile, m.Name == "n2", config)
			command := []string{"nats-server", "-c", configFile}
			return nodes.Process{Name: "nats", Command: command, Files: map[string]string{configFile: text}}
		},
	}
}

func TestProtocolWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	servers := securedServers(3, nodes.Access{User: "app", Password: "secret"}, `
		authorization {user: app, password: secret}
		jetstream {store_dir: /data/store}
		cluster {name: test, port: 6222, routes: ["nats://n1:6222", "nats://n2:6222", "nats://n3:6222"]}`)
	servers.Workload = workloads.UnorderedQueue()
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}
	ctx := containerstest.Within(t, time.Minute)
	leader, followers := containerstest.Leader(t, cluster)

	writer := containerstest.Dial[fullClient](t, leader)
	for value := range int64(2) {
		if _, err := writer.Enqueue(ctx, "q", value+1); err != nil {
			t.Fatal(err)
		}
	}
	if err := cluster.(harness.Recoverer).Recovered(ctx); err != nil {
		t.Fatal(err)
	}
	reader := containerstest.Dial[fullClient](t, followers[0])
	containerstest.Eventually(t, func(ctx context.Context) error { return reader.CreateQueue(ctx, "q") })
	// The confirmation of a new consumer takes the route of the system account, so it can overtake the consumer's subscription, which
	// takes that of the user's account. Until the subscription arrives, the follower refuses the request without an effect.
	containerstest.Eventually(t, func(context.Context) error {
		value, _, _, err := reader.Dequeue(ctx, "q")
		if errors.Is(err, nats.ErrNoResponders) {
			return err
		}
		if value != 1 || err != nil {
			t.Errorf("dequeued %d, %v, want the first message", value, err)
		}
		return nil
	})
	var info jetstream.StreamInfo
	if err := reader.request(ctx, "STREAM.INFO."+stream, nil, &info); err != nil {
		t.Fatal(err)
	}
	if info.Config.Replicas != 3 || info.Cluster.Leader != "js-"+leader.Name() {
		t.Errorf("the stream has %d replicas and the leader %s, want 3 and %s", info.Config.Replicas, info.Cluster.Leader, leader.Name())
	}

	facts, err := servers.Examine(t, cluster, product.Login{})
	if err != nil || facts.Name != "NATS JetStream" || facts.Version == "" || !slices.Equal(facts.Data, []string{"/data/store/jetstream"}) {
		t.Errorf("got %+v, %v", facts, err)
	}
	_, err = servers.Examine(t, cluster, product.Login{User: "app", Password: "wrong"})
	if !strings.Contains(strings.ToLower(fmt.Sprint(err)), "authorization violation") {
		t.Errorf("a wrong password: %v", err)
	}
}

func TestProtocolStartsUnrelatedServersWithAToken(t *testing.T) {
	t.Parallel()
	servers := securedServers(2, nodes.Access{Password: "secret"}, "authorization {token: secret}\njetstream {store_dir: /data}")
	cluster, err := servers.Start(t)
	if err != nil {
		t.Fatal(err)
	}
	if err := cluster.(harness.Recoverer).Recovered(containerstest.Within(t, 10*time.Second)); err != nil {
		t.Error(err)
	}
	if _, hasLeaders := cluster.(harness.Leaders); hasLeaders {
		t.Error("unrelated servers have a leader")
	}
}

func TestProtocolRefusesAServerWithoutJetStream(t *testing.T) {
	t.Parallel()
	_, err := securedServers(1, nodes.Access{}, "").Start(t)
	if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "--jetstream") {
		t.Errorf("got %v, want a refusal that names the flag", err)
	}
}

func TestProtocolServesTheWorkloadsOfBucketsAndStreams(t *testing.T) {
	for _, w := range []harness.Workload{workloads.Set(), workloads.UnorderedQueue(), workloads.Log(), workloads.Watch()} {
		if err := w.Accepts(Protocol().Client); err != nil {
			t.Error(err)
		}
		if keepsAll := settingFor(w).queues; keepsAll == (w.Name == "set") {
			t.Errorf("the stream of %s keeps all messages: %t", w.Name, keepsAll)
		}
	}
}

func TestCheckReplicas(t *testing.T) {
	for _, c := range []struct {
		leader    string
		third     jetstream.PeerInfo
		damaged   int
		isCurrent bool
	}{
		{"a", jetstream.PeerInfo{Current: true}, 0, true},
		{"", jetstream.PeerInfo{Current: true}, 0, false},
		{"a", jetstream.PeerInfo{Current: true, Lag: 1}, 0, false},
		{"a", jetstream.PeerInfo{Offline: true}, 0, false},
		{"a", jetstream.PeerInfo{Offline: true}, 1, true},
	} {
		info := jetstream.StreamInfo{
			Config:  jetstream.StreamConfig{Replicas: 3},
			Cluster: &jetstream.ClusterInfo{Leader: c.leader, Replicas: []*jetstream.PeerInfo{{Current: true}, &c.third}},
		}
		if err := checkReplicas(info, c.damaged); (err == nil) != c.isCurrent {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
