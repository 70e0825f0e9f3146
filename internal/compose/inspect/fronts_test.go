package inspect

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestTheEntryPointFollowsFromWhatRequestsDo(t *testing.T) {
	const withDashboard = "api http, dashboard http, db redis"
	type links = map[string]string // the services of each, separated by spaces
	for name, c := range map[string]struct {
		services           string
		dependsOn, reaches links
		published, serving string
		built              string
		want, says         string
	}{
		"only the API serves the calls": {
			services: withDashboard, dependsOn: links{"dashboard": "api db"}, reaches: links{"dashboard": "db"}, serving: "api",
			want: "api", says: "api serves the calls; to test dashboard instead",
		},
		"only the API reaches the database": {
			services: withDashboard, dependsOn: links{"dashboard": "api db"}, reaches: links{"api": "db"},
			want: "api", says: "api passes requests on to db; to test dashboard instead",
		},
		"the dashboard only waits for the API": {
			services: withDashboard, dependsOn: links{"api": "db", "dashboard": "api db"}, published: "api dashboard",
			want: "api", says: "api is a guess",
		},
		"somebody else's dashboard": {
			services: "api http db, dashboard http db, db redis", published: "dashboard", built: "api", want: "api", says: "api is a guess",
		},
		"a static frontend in nginx": {
			services: "api http db, nginx http, db redis", dependsOn: links{"nginx": "api"}, published: "api nginx", want: "api", says: "test nginx",
		},
		"a proxy that passes on only some requests": {
			services: "api http db, nginx http, db redis", reaches: links{"api": "db", "nginx": "api"}, published: "api nginx", want: "nginx",
		},
		"a proxy in front of PHP": {services: "nginx http, php unknown, db redis", dependsOn: links{"nginx": "php", "php": "db"}, want: "nginx"},
		"a service behind the API": {
			services: "api http, tax http, db redis", dependsOn: links{"api": "tax"}, reaches: links{"tax": "db"}, published: "api", want: "api",
		},
		"a published service without a backend": {
			services: "tax http, api http", dependsOn: links{"api": "tax"}, published: "api tax", want: "api",
		},
		"a connection for each request": {services: "api http, db redis", reaches: links{"api": "db"}, want: "api"},
	} {
		in := observed(t, plans.Plan{}, c.services)
		isAmong := func(names string, s *server) bool { return slices.Contains(strings.Fields(names), s.Node) }
		for _, s := range in.servers {
			for service := range strings.FieldsSeq(c.dependsOn[s.Node]) {
				s.DependsOn = append(s.DependsOn, project.Dependency{Service: service})
			}
			if isAmong(c.built, s) {
				s.Build = &project.Build{}
			}
			if isAmong(c.published, s) {
				s.Published = map[int]int{s.seen.Ports[0]: 8000}
			}
		}
		in.try = func(_ context.Context, f *front) {
			f.reached = in.where(func(s *server) bool { return isAmong(c.reaches[f.group[0].Node], s) })
			if isAmong(c.serving, f.group[0]) {
				f.routes = 1
			}
		}

		got, err := in.choose(t.Context())
		if err != nil || !slices.Equal(namesOf(got.connect), []string{c.want}) || !strings.Contains(got.entry, c.says) || c.says == "" && got.entry != "" {
			t.Errorf("%s: got %q (%s), %v; want %s (%s)", name, namesOf(got.connect), got.entry, err, c.want, c.says)
		}
	}
}

// busyNetwork has a link that carries the requests, one with a steady heartbeat, and one with a single burst.
type busyNetwork struct {
	began    time.Time
	requests atomic.Int64
}

var usedLink, steadyLink, burstLink = harness.Link{To: "used"}, harness.Link{To: "steady"}, harness.Link{To: "burst"}

func (n *busyNetwork) Traffic(context.Context) (map[harness.Link]harness.Traffic, error) {
	return map[harness.Link]harness.Traffic{
		usedLink:   {Passed: 20 * n.requests.Load()},
		steadyLink: {Passed: 1000 * time.Since(n.began).Milliseconds()},
		burstLink:  {Passed: 1000 * min(n.requests.Load(), 1)},
	}, nil
}

func TestBackgroundTrafficIsNotTakenForTheEffectOfRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &busyNetwork{began: time.Now()}
		got := linksUsedBy(t.Context(), network, func() {
			network.requests.Add(1)
			time.Sleep(5 * time.Millisecond)
		})
		if !slices.Equal(got, []harness.Link{usedLink}) {
			t.Errorf("got %v", got)
		}
	})
}

func TestTheHostNamesOfTheTeamsBrowser(t *testing.T) {
	in := observed(t, plans.Plan{}, "api http, db redis")
	in.nodeNamed = func(host string) string { return map[string]string{"db.internal": "db"}[host] }
	api := in.servers[0]
	api.Sites = []string{"api.localhost"}
	api.Published = map[int]int{1000: 8000}
	api.Env = map[string]string{
		"ALLOWED_HOSTS": `["shop.example", "other.example"]`, "DB_HOST": "db.internal", "BASE_URL": "https://some.user:secret@login.example",
	}

	want := []string{"api.localhost", "localhost:8000", "", "localhost:1000", "shop.example"}
	if got := in.hostsOf(api, 1000); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNoAdviceOmitsTheSystemUnderTest(t *testing.T) {
	for services, mayOmit := range map[string]bool{"script job, db redis": true, "api job, nginx http api": false, "redis job, api http": false} {
		in := observed(t, plans.Plan{}, services)
		in.servers[0].seen.ExitCode = 1
		if _, err := in.choose(t.Context()); strings.Contains(err.Error(), "--omit") != mayOmit {
			t.Errorf("%s: got %v", services, err)
		}
	}
}

func TestASlowApplicationGetsALowerRate(t *testing.T) {
	for milliseconds, want := range map[int]float64{0: 30, 16: 30, 17: 10, 100: 5, 101: 2, 3000: 2} {
		if got := rateFor(time.Duration(milliseconds) * time.Millisecond); got != want {
			t.Errorf("%d ms: got %g, want %g", milliseconds, got, want)
		}
	}
}
