package program

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/compose/starterplan"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// projectTarget returns the target of a Compose project in a new working directory.
func projectTarget(t *testing.T, services, keys string) (harness.Target, error) {
	t.Helper()
	return Target(projectPlan(t, services, keys))
}

// projectPlan returns the plan of a Compose project in a new working directory.
func projectPlan(t *testing.T, services, keys string) plans.Plan {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"compose.yaml": "services: {" + services + "}",
		"app.ini":      "tax_host = tax\nuser = jobs\n",
		"go.mod":       "module client",
		"main.go":      "package main",
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	p, err := plans.Parse([]byte("compose: compose.yaml\n"+keys), "plan")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestApplicationsAndTheirDependencies(t *testing.T) {
	const (
		db    = "db: {image: postgres}, "
		api   = "api: {image: shop, depends_on: [db]}, "
		peers = "kv1: {image: kv, command: --peers kv2}, kv2: {image: kv, command: --peers kv1, depends_on: [other]}, "
		users = "tax: {image: tax, depends_on: [db]}, jobs: {image: shop, depends_on: [db]}, "
	)
	for _, c := range []struct {
		name, services, connect, members string
		speaks                           string // by default, HTTP
		want                             string // the start of "[ROLES] [DEPENDENCIES] [UPSTREAMS]", with * for a leader, or "datastore"
	}{
		{name: "a worker", services: db + api + users, connect: "api", members: "db,jobs,tax:80", want: "[api db jobs tax] [db tax]"},
		{
			name: "a variable", services: db + users + "api: {image: shop, environment: {TAX: 'http://tax/', QUEUE: jobs}}",
			connect: "api", members: "db,jobs,tax", want: "[api db jobs tax] [db tax]",
		},
		{
			name: "a mounted file", services: db + users + "api: {image: shop, volumes: ['./app.ini:/app.ini']}",
			connect: "api", members: "db,jobs,tax", want: "[api db jobs tax] [db tax]",
		},
		{name: "a link", services: db + users + "api: {image: shop, links: [tax]}", connect: "api", members: "db,tax", want: "[api db tax] [db tax]"},
		{name: "no reference", services: db + "api: {image: shop}, x: {image: x}", connect: "api", members: "db,x", want: "[api db x] [db x]"},
		{
			name: "through a job", connect: "api", members: "db", want: "[api db] [db]",
			services: "db: {image: x}, up: {image: shop, depends_on: [db]}, " +
				"api: {image: shop, depends_on: {up: {condition: service_completed_successfully}}}",
		},
		{name: "a proxy", services: db + api + "lb: {image: nginx, depends_on: [api]}", connect: "lb", members: "api:80,db", want: "[lb api db] [db] [api]"},
		{
			name: "a proxy and a worker", services: db + api + users + "lb: {image: nginx, depends_on: [api]}",
			connect: "lb", members: "api:80,db,jobs", want: "[lb api db jobs] [db] [api]",
		},
		{
			name: "a worker that calls the entry point", services: db + api + "jobs: {image: shop, command: work, environment: {API: 'http://api/'}}",
			connect: "api", members: "db,jobs", want: "[api db jobs] [db] [api]",
		},
		{
			name: "a worker that only starts after it", services: db + api + "jobs: {image: shop, command: work, depends_on: [api]}",
			connect: "api", members: "db,jobs", want: "[api db jobs] [db] []",
		},
		{
			name: "names", services: db + api + "svc-a: {image: a}, svc-b: {image: b}, mail_v2: {image: shop, scale: 2}",
			connect: "api", members: "db,svc,mail_v2", want: "[api db mail_v2 svc-a svc-b] [db svc-a svc-b]",
		},
		{
			name: "a role of an earlier release", services: db + api + "svc-a: {image: a}, svc-b: {image: b}", connect: "api", members: "db,svc",
			speaks: "speaks: http\nnemesis: kill:svc.all", want: "[api db svc] [db svc]",
		},
		{
			name: "replicas", services: db + api + "standby: {image: postgres}, redis-1: {image: redis}, redis-2: {image: redis}", connect: "api",
			members: "db:5432/postgres,standby:5432/postgres,redis:6379/redis", want: "[api postgres* redis*] [postgres redis]",
		},
		{name: "named calls", services: db + api, connect: "api", members: "api", speaks: "calls: {home: GET /}", want: "[api*] []"},

		{name: "a known protocol", services: db + api, connect: "api", members: "db", speaks: "speaks: redis", want: "datastore"},
		{name: "peers", services: peers + "other: {image: etcd}", connect: "kv", members: "other", want: "datastore"},
		{
			name: "a sidecar and an exporter", connect: "kv", members: "backup,stats", want: "datastore",
			services: "kv: {image: kv, scale: 3}, backup: {image: x, depends_on: [kv], volumes: [/b]}, stats: {image: kv-exporter}",
		},
		{
			name: "behind a proxy", services: "kv: {image: kv, scale: 3}, lb: {image: haproxy, depends_on: [kv]}",
			connect: "lb", members: "kv", want: "datastore",
		},
		{
			name: "a product with a client", services: "kafka: {image: kafka, depends_on: [zoo]}, zoo: {image: zookeeper}",
			connect: "kafka", members: "zoo", speaks: "client: go run .", want: "datastore",
		},

		{name: "no leader", services: db + api, connect: "api", members: "db:4222/nats", want: "cannot ask db for its leader"},
		{name: "no port", services: db + api, connect: "api", members: "db:x", want: `invalid port "x"`},
	} {
		t.Run(c.name, func(t *testing.T) {
			keys := fmt.Sprintf("connect: %s:80\nmembers: %s\n%s", c.connect, c.members, cmp.Or(c.speaks, "speaks: http"))
			target, err := projectTarget(t, c.services, keys)
			got := fmt.Sprint(err)
			if err == nil {
				got = describeLayout(harness.AboutOf(target))
			}
			if !strings.HasPrefix(got, c.want) {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func describeLayout(about harness.About) string {
	if about.Application == nil {
		return "datastore"
	}
	var names []string
	for _, role := range about.Roles {
		if role.HasLeader {
			role.Name += "*"
		}
		names = append(names, role.Name)
	}
	return fmt.Sprint(names, about.Application.Dependencies, about.Application.Upstreams)
}

func TestAProjectGetsTheStandardFaultsIfTheyFit(t *testing.T) {
	const (
		standard    = nemesis.StandardName
		services    = "db: {image: redis}, replica: {image: redis}, api: {image: shop, depends_on: [db]}"
		application = "connect: api:80\nmembers: api,db\ncalls: {home: GET /}\n"
		replicated  = "connect: db:6379,replica:6379\nmembers: db,replica\nspeaks: redis\n"
		single      = "connect: db:6379\nmembers: db\nspeaks: redis\n"
	)
	parts := plans.Parts{Workloads: workloads.All(), Faults: nemesis.All(), Program: Target}
	for keys, want := range map[string]string{
		application:                                        standard,
		application + "time_limit: 10m":                    standard,
		application + "time_limit: 20s":                    "partition,pause,kill,unplug:all",
		application + "time_limit: 20s\ninterval: 5s":      standard,
		application + "time_limit: 20s\nnemesis: standard": standard,
		replicated:                     standard,
		replicated + "time_limit: 10s": "partition:servers.leader-or-one,pause,kill,unplug:all",
		single + "time_limit: 3s":      "pause,kill,unplug",
	} {
		_, complete, _, err := parts.Resolve(projectPlan(t, services, keys+"\nruntime: containers"))
		if err != nil || complete.Nemesis != want {
			t.Errorf("%q has the faults %q, want %q (%v)", keys, complete.Nemesis, want, err)
		}
	}
}

func TestOnlyAnApplicationWithoutADatatypeGetsAStarterPlan(t *testing.T) {
	for calls, want := range map[string]bool{"home: GET /": true, "home: GET /, read: 'GET /{key}', write: 'PUT /{key} {value}'": false} {
		target, err := projectTarget(t, "db: {image: redis}, api: {image: shop, depends_on: [db]}", "connect: api:80\nmembers: api,db\ncalls: {"+calls+"}")
		if err != nil {
			t.Fatal(err)
		}
		if starter := target.(starterplan.Source).StarterPlan(); (starter != nil) != want {
			t.Errorf("%s has the starter plan %+v", calls, starter)
		}
	}
}

func TestTheStarterPlanIsAcceptedWithAndWithoutItsExamples(t *testing.T) {
	const services = "db: {image: postgres}, api: {image: shop, depends_on: [db]}"
	sentence := regexp.MustCompile(`(?m)^ *# (Add|or) .*\n`)
	for _, starter := range []starterplan.Plan{{}, {Calls: []string{"home=GET /"}, Database: "db"}} {
		withExamples := strings.NewReplacer("# ", "", "SERVICE", "api").Replace(sentence.ReplaceAllString(starter.Text(), ""))
		for text, want := range map[string]int{starter.Text(): len(starter.Calls), withExamples: len(starter.Calls) + 2} {
			target, err := projectTarget(t, services, "connect: api:80\nmembers: db\n"+text)
			if err != nil || want > 0 && len(harness.AboutOf(target).Application.Requests) != want {
				t.Errorf("got %v, want %d requests in:\n%s", err, want, text)
			}
		}
	}
}
