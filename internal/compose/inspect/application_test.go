package inspect

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestHowLongAServiceOfAnApplicationIsAwaited(t *testing.T) {
	publish := func(s *server) { s.Ports = []int{8080} }
	listen := func(s *server) { s.seen.Listeners = []netip.AddrPort{netip.MustParseAddrPort("0.0.0.0:1000")} }
	noPolicy := func(s *server) { s.Restart = project.RestartPolicy{} }
	inPostgres := func(script string) func(*server) {
		return func(s *server) {
			noPolicy(s)
			s.Image = "postgres"
			s.Resolved.Ports = []int{5432}
			s.Command = []string{"sh", "-c", script}
		}
	}
	const application = ", api http db, db postgres"
	for name, c := range map[string]struct {
		services string // the first is awaited
		change   func(*server)
		want     time.Duration
	}{
		"a slow entry point":        {"api worker db tax, tax http, db postgres", publish, entryTimeout},
		"one that does not respond": {"api unknown db, db postgres", listen, portTimeout},
		"a worker":                  {"mail-worker worker db" + application, noPolicy, quietTime},
		"a possible job":            {"seed worker db" + application, noPolicy, portTimeout},
		"psql in a loop": {
			"watch worker db" + application, inPostgres(`while sleep 1; do n=$(psql -U postgres -c "SELECT count(*); x") || exit 1; done`), quietTime,
		},
		"psql once": {"seed worker db" + application, inPostgres(`psql -h db -f /seed.sql 2>&1`), portTimeout},
		"a replica": {"copy worker db" + application, inPostgres(`until psql -h db; do sleep 1; done; exec postgres`), datastoreTimeout},
	} {
		in := observed(t, plans.Plan{}, c.services)
		c.change(in.servers[0])
		for _, waited := range []time.Duration{c.want - 2*time.Second, c.want + time.Second} {
			in.started = time.Now().Add(-waited)
			for _, s := range in.servers {
				s.identified = in.started
				s.changed = in.started
			}
			if got := in.isSettled(in.servers[0]); got != (waited > c.want) {
				t.Errorf("%s: after %s, settled is %t", name, waited, got)
			}
		}
	}
}

func TestTheWaitForAServiceBeginsWhenItsDatabaseIsUp(t *testing.T) {
	in := observed(t, plans.Plan{}, "api worker db, db postgres")
	in.started = time.Now().Add(-time.Hour)
	in.servers[0].restarted = time.Now()
	if in.isSettled(in.servers[0]) {
		t.Error("it was given up")
	}
}

func TestTheEntryPointAndTheMembersOfAnApplication(t *testing.T) {
	in := observed(t, plans.Plan{}, "api http db, db postgres, redis redis, mailer worker redis, setup job")
	in.servers[3].Restart = project.RestartPolicy{}
	expectChoice(t, in, "[api] [api db redis mailer]")

	in = observed(t, plans.Plan{}, "api worker tax, tax http")
	in.servers[0].Ports = []int{8080}
	expectChoice(t, in, "api does not serve")
}

func TestAServiceThatKeepsExitingIsNamedAsTheCause(t *testing.T) {
	for _, p := range []plans.Plan{{}, {Speaks: "http"}, {Speaks: "http", Connect: []string{"api:8080"}}} {
		in := observed(t, p, "api worker, db postgres")
		in.servers[0].seen.Restarts = 67
		in.servers[0].restarted = time.Now()
		expectChoice(t, in, "api does not serve: it has exited 67 times")
	}
}

func TestOnlyAReplicatedDependencyHasAFailoverTime(t *testing.T) {
	for services, want := range map[string]time.Duration{"a etcd, api http a": 0, "a etcd other, other etcd, api http a": time.Minute} {
		in := observed(t, plans.Plan{}, services)
		in.servers[0].facts.Failover = time.Minute
		if got := in.failoverOf(choice{connect: in.where(in.isWebService), members: in.servers, isApplication: true}); got != want {
			t.Errorf("%s: got %s, want %s", services, got, want)
		}
	}
}

func TestATestOfTheDatastorePointsToItsApplication(t *testing.T) {
	in := observed(t, plans.Plan{Connect: []string{"db"}}, "api http db, db postgres")
	c, err := in.choose(t.Context())
	if notes := fmt.Sprint(in.applicationNotes(c)); err != nil || !strings.Contains(notes, `"connect" to api`) {
		t.Errorf("got %s, %v", notes, err)
	}
}

func TestTheHealthCheckOfAnImageIsReadWithItsVariables(t *testing.T) {
	c := &project.Container{Env: map[string]string{"BASE": "/shop"}}
	c.Resolved.Health = &project.HealthCheck{Test: []string{"CMD-SHELL", "curl -f http://localhost:${PORT:-80}$BASE/ok"}}
	if got := healthPathsOf(c); !slices.Equal(got, []string{"/shop/ok"}) {
		t.Errorf("got %q", got)
	}
}

func TestAnApplicationThatWasTakenForAToolIsNamedInTheAdvice(t *testing.T) {
	const services = "zipkin http db, db mysql"
	expectChoice(t, observed(t, plans.Plan{Speaks: "http"}, services), "--connect zipkin")
	expectChoice(t, observed(t, plans.Plan{Speaks: "http", Connect: []string{"zipkin"}}, services), "[zipkin] [zipkin db]")
	expectChoice(t, observed(t, plans.Plan{Speaks: "http", Connect: []string{"db"}}, services), "none of its ports speaks http")
}

func TestADatastoreThatOnlyFailsIsNotAwaited(t *testing.T) {
	for services, want := range map[string]bool{"redis1 worker, redis2 worker": true, "redis1 worker, redis2 redis": false} {
		in := observed(t, plans.Plan{}, services)
		in.started = time.Now().Add(-2 * listenTimeout)
		for _, s := range in.where(func(s *server) bool { return s.datastore == nil }) {
			s.hasEverFailed = true
			s.restarted = time.Now()
		}
		if got := in.isSettled(in.servers[0]); got != want {
			t.Errorf("%s: settled is %t", services, got)
		}
	}
}
