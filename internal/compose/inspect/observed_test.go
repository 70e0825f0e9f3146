package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// expectChoice wants "[CONNECT] [MEMBERS]", or a part of the error.
func expectChoice(t *testing.T, in *inspection, want string) {
	t.Helper()
	c, err := in.choose(t.Context())
	got := fmt.Sprint(namesOf(c.connect), " ", namesOf(c.members))
	if err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %s, %v; want %s", namesOf(in.servers), got, err, want)
	}
}

func TestANameAloneDoesNotDismissAnApplication(t *testing.T) {
	for _, c := range []struct{ service, image, want string }{ // without an image, the service is built
		{"express", "", "[express] [express db]"},
		{"exporter", "", "[exporter] [exporter db]"},
		{"dashboard", "node:22", "[dashboard] [dashboard db]"},
		{"ui", "example.com:5000/shop/ui:1", "[ui] [ui db]"},
		{"proxy", "", "cannot tell which services to test: proxy (http); or db"},
		{"haproxy", "", "[db] [db]"},
		{"ui", "rediscommander/redis-commander:latest", "[db] [db]"},
		{"console", "redpandadata/console@sha256:abc", "[db] [db]"},
		{"dashboard", "grafana/grafana", "[db] [db]"},
	} {
		in := observed(t, plans.Plan{}, c.service+" http db, db redis")
		in.servers[0].Image = c.image
		if c.image == "" {
			in.servers[0].Build = &project.Build{}
		}
		expectChoice(t, in, c.want)
	}
}

func TestClientsConnectToTheReplicatedServers(t *testing.T) {
	for _, c := range []struct{ services, source, want string }{ // the first service replicates from the source
		{"node2 postgres monitor, node1 postgres, monitor postgres", "node1", "[node2 node1] [node2 node1 monitor]"},
		{"node2 postgres, node1 postgres, other postgres", "node1", "[node2 node1 other] [node2 node1 other]"},
		{"node2 postgres node3, node1 postgres, node3 postgres", "node1", "[node2 node1 node3] [node2 node1 node3]"},
		{"node2 postgres, node1 postgres", "NODE1.", "[node2 node1] [node2 node1]"},
		{"node2 postgres node1, node1 postgres", "from-etc-hosts", "[node2 node1] [node2 node1]"},
		{"node2 postgres, node1 postgres", "node0", `node2 replicates from "node0", but no service`},
	} {
		in := observed(t, plans.Plan{}, c.services)
		in.servers[0].facts.Source = c.source
		in.nodeNamed = func(host string) string {
			if in.project.Container(host) == nil {
				return ""
			}
			return host
		}
		expectChoice(t, in, c.want)
	}
}

func TestOnlyAGroupWithAQuorumNeedsAnOperator(t *testing.T) {
	const assumed, page = "https://example.com/family", "https://example.com/observed"
	for services, want := range map[string]string{
		"primary mysql, replica mysql":           "",
		"galera mysql":                           "",
		"galera1 mysql, galera2 mysql":           page,
		"app http, galera1 mysql, galera2 mysql": page,
	} {
		in := observed(t, plans.Plan{}, services)
		for _, s := range in.where(func(s *server) bool { return s.datastore != nil }) {
			s.datastore.Family.About.ManualRecovery = assumed
			if s.stem() == "galera" {
				s.facts.ManualRecovery = page
			}
		}
		found := plans.Plan{Compose: []string{"compose.yaml"}}
		found.ManualRecovery = manualRecoveryOf(choice{connect: in.servers[:1], members: in.servers})
		stored, err := plans.Parse(found.Text(), "repro.yaml")
		if got := ManualRecovery(stored, assumed); got != want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", services, got, err, want)
		}
	}
	if got := ManualRecovery(plans.Plan{}, assumed); got != assumed {
		t.Errorf("the plan of an earlier release gets %q", got)
	}
}

func TestAFailedOrUnfinishedJobPreventsTheRun(t *testing.T) {
	fail := func(s *server) { s.seen.ExitCode = 1 }
	hang := func(s *server) { s.seen.HasExited = false }
	loop := func(s *server) {
		s.seen = project.Observation{Restarts: 20}
		s.restarted = time.Now()
	}
	db, withPort, setup := []string{"db"}, []string{"db:1000"}, []string{"setup"}
	for _, c := range []struct {
		plan   plans.Plan
		change func(*server)
		want   string
	}{
		{plans.Plan{Connect: db}, fail, "setup does not serve"},
		{plans.Plan{Members: db}, fail, "setup does not serve"},
		{plans.Plan{Connect: db}, loop, "it has exited 20 times"},
		{plans.Plan{Connect: withPort, Members: db}, fail, "[db] [db]"},
		{plans.Plan{Connect: withPort, Members: db, WaitFor: setup}, fail, "setup does not serve"},
		{plans.Plan{Connect: db, WaitFor: setup}, hang, "the job setup did not finish in time"},
		{plans.Plan{}, hang, "--wait-for setup"},
	} {
		in := observed(t, c.plan, "setup job, db redis")
		c.change(in.servers[0])
		expectChoice(t, in, c.want)
	}
}

func TestThePlanRecordsTheJobs(t *testing.T) {
	in := observed(t, plans.Plan{}, "db redis, setup job, mailer worker")
	var found plans.Plan
	in.choicesOf(choice{connect: in.servers[:1], members: in.servers[:1]}).addTo(&found)
	if !slices.Equal(found.WaitFor, []string{"setup"}) {
		t.Errorf("got %q", found.WaitFor)
	}

	for want, p := range map[string]plans.Plan{
		"mailer never finishes":   {WaitFor: []string{"mailer"}},
		"db never finishes":       {WaitFor: []string{"db"}, Connect: []string{"db"}},
		"unknown service":         {WaitFor: []string{"steup"}},
		"invalid manual_recovery": {ManualRecovery: "false"},
	} {
		if _, err := ReadChoices(p, in.project); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestADatastoreIsAskedUntilItHasSaidEverything(t *testing.T) {
	in := observed(t, plans.Plan{}, "zoo zookeeper")
	s := in.servers[0]
	var facts product.Facts
	var failure error
	wrongPassword := errors.New("wrong password")
	s.datastore.Family = &product.Family{
		Login:       func(product.Launch) product.Login { return product.Login{} },
		Examine:     func(context.Context, product.Server) (product.Facts, error) { return facts, failure },
		IsRejection: func(err error) bool { return errors.Is(err, wrongPassword) },
	}
	expectSettled := func(when string, want bool) {
		in.examine(t.Context(), s)
		if in.isSettled(s) != want {
			t.Errorf("%s: settled is not %t", when, want)
		}
	}

	in.forgetFacts()
	failure = wrongPassword
	expectSettled("at the first rejection", false)
	s.identified = time.Now().Add(-product.RejectionTimeout - time.Second)
	expectSettled("after lasting rejections", true)
	failure = errors.New("starting up")
	expectSettled("after other errors", false)
	failure = nil
	facts.IsPartial = true
	expectSettled("without a quorum", false)
	facts.IsPartial = false
	expectSettled("with a quorum", true)
}

func TestAPortForPeersIsPassedOver(t *testing.T) {
	const peerPort, clientPort = 1000, 2000
	in := observed(t, plans.Plan{}, "zookeeper zookeeper")
	s := in.servers[0]
	s.datastore.Family.Login = func(product.Launch) product.Login { return product.Login{} }
	s.datastore.Family.Examine = func(_ context.Context, server product.Server) (product.Facts, error) {
		if server.Port == peerPort {
			return product.Facts{}, product.ErrPeerPort
		}
		return product.Facts{Name: "ZooKeeper"}, nil
	}
	in.started = time.Now()
	in.forgetFacts()

	in.examine(t.Context(), s)
	if s.datastore != nil || in.isSettled(s) {
		t.Fatal("the inspection does not wait for another port")
	}

	s.seen.Ports = append(s.seen.Ports, clientPort)
	s.protocols[clientPort] = "zookeeper"
	in.identify(s)
	in.examine(t.Context(), s)
	if s.port != clientPort || !in.isSettled(s) || likeliestPort(s) != clientPort {
		t.Errorf("clients connect to port %d, and those of the user to %d", s.port, likeliestPort(s))
	}
}

func TestClientsReachShardsOnlyThroughTheirRouter(t *testing.T) {
	sharded := func() *inspection {
		in := observed(t, plans.Plan{}, "shard1 redis, shard2 redis, router redis")
		for _, s := range in.servers[:2] {
			s.facts.IsBackend = true
		}
		return in
	}
	in := sharded()
	expectChoice(t, in, "[router] [shard1 shard2 router]")

	var found plans.Plan
	in.choicesOf(choice{connect: in.servers[2:], members: in.servers}).addTo(&found)
	if want := []string{"shard1:1000", "shard2:1000", "router"}; !slices.Equal(found.Members, want) {
		t.Errorf("the members are %q, want %q", found.Members, want)
	}

	in = sharded()
	in.servers[2].seen.Ports = nil
	expectChoice(t, in, "router does not serve")
}

func TestThePromisesAreThoseOfTheFinishedClustersDataMembers(t *testing.T) {
	in := observed(t, plans.Plan{}, "arbiter redis, db redis")
	final := product.Facts{Promises: []harness.Guarantee{harness.Nothing}, Failover: 5 * time.Second}
	for i, facts := range []product.Facts{{IsWitness: true, Failover: time.Minute}, final} {
		in.servers[i].datastore.Family = &product.Family{
			Examine: func(context.Context, product.Server) (product.Facts, error) { return facts, nil },
		}
	}

	in.refreshFacts(t.Context())
	c := choice{connect: in.servers, members: in.servers, protocol: "redis"}
	if got := factsOf(c).Promises; !slices.Equal(got, final.Promises) || in.failoverOf(c) != final.Failover {
		t.Errorf("got %v with a failover of %s, want %+v", got, in.failoverOf(c), final)
	}
}
