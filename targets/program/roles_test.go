package program

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/runtimes/native"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/etcd"
	"github.com/capsize-dev/capsize/targets/lww"
	"github.com/capsize-dev/capsize/targets/nodes"
	"github.com/capsize-dev/capsize/targets/postgres"
	"github.com/capsize-dev/capsize/targets/redis"
	"github.com/capsize-dev/capsize/workloads"
)

// builtInRunning returns a built-in target whose server is a program of this machine.
func builtInRunning(title, program string) harness.Target {
	return containers.Target{Title: title, Native: true, Spec: nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: title, Command: []string{program}}} },
	}}
}

var roleParts = plans.Parts{
	Targets: slices.Concat(etcd.Targets(), postgres.Targets(), redis.Targets(), lww.Targets(),
		[]harness.Target{builtInRunning("installed", "sh"), builtInRunning("missing", "capsize-no-such-server")}),
	Workloads: workloads.All(), Faults: nemesis.All(), Program: Target,
}

func resolveRoles(text string) (harness.Test, plans.Plan, error) {
	p, err := plans.Parse([]byte(text), "plan.yaml")
	if err != nil {
		return harness.Test{}, p, err
	}
	test, complete, _, err := roleParts.Resolve(p)
	return test, complete, err
}

func mustResolveRoles(t *testing.T, text string) (harness.Test, plans.Plan) {
	t.Helper()
	test, complete, err := resolveRoles(text)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return test, complete
}

// serverOf returns the server process of a role's last node.
func serverOf(t *testing.T, test harness.Test, index int) nodes.Process {
	t.Helper()
	env := harness.Env{Runtime: test.Runtime, Servers: harness.Servers{"app": {Path: "/built/app"}}}
	r, err := test.Target.(*roleSet).roles[index].nodesRole(env)
	if err != nil {
		t.Fatal(err)
	}
	return r.Spec.Processes(nodes.Member{Name: r.Nodes[len(r.Nodes)-1], Names: r.Nodes})[0]
}

const goApp = "app: {run: go run ./app, speaks: http}"

func TestRolePlaceholders(t *testing.T) {
	of := newRolePlaceholders(harness.Roles{{Name: "db", Nodes: []string{"db"}}, {Name: "db-2", Nodes: []string{"db-21", "db-22"}}})
	for text, want := range map[string]string{
		"{db}:6379 {db-2}":                   "db:6379 db-21,db-22",
		"pg://{db-2:{name}:5432}/x {name}":   "pg://db-21:5432,db-22:5432/x {name}",
		"{db-2:{number}={ip}@{db}}":          "1=10.77.0.2@db,2=10.77.0.3@db",
		"{db:{env:PASSWORD}@{name} ${name}}": "{env:PASSWORD}@db ${name}",
		"{others:{name}={db}}":               "{others:{name}=db}",
		`${db} {dbs} {"db":1}`:               `${db} {dbs} {"db":1}`,
	} {
		if got := of.fill(text); got != want {
			t.Errorf("%s is %s, want %s", text, got, want)
		}
	}
}

func TestSizesOfRoles(t *testing.T) {
	for text, want := range map[string]string{
		`roles: {db: {run: sh}, app: {run: "sh {db:{name}}", speaks: http}}`:                      "db app",
		`roles: {db: {run: "sh {name}"}, app: {run: sh, nodes: 2, speaks: http}}`:                 "db1 db2 db3 app1 app2",
		`roles: {db: {run: sh, nodes: 2}, app: {run: sh, nodes: 2, speaks: http}}` + "\nnodes: 1": "db1 db2 app",
		"roles: {a: {target: etcd}, b: {target: postgres}, " + goApp + "}":                        "a1 a2 a3 b app",
	} {
		test, complete := mustResolveRoles(t, text)
		again, _ := mustResolveRoles(t, string(complete.Text()))
		for _, test := range []harness.Test{test, again} {
			if got := harness.AboutOf(test.Target).Roles.Nodes(); strings.Join(got, " ") != want || test.Nodes != len(got) {
				t.Errorf("%s\nhas %d nodes %v, want %s", text, test.Nodes, got, want)
			}
		}
		if strings.Contains(string(complete.Text()), "\nnodes:") {
			t.Errorf("the recorded plan overrides the size of a role:\n%s", complete.Text())
		}
	}
}

func TestShrinkingTriesEachRole(t *testing.T) {
	_, complete := mustResolveRoles(t, `roles: {db: {run: "sh {name}"}, app: {run: sh, nodes: 2, speaks: http}}`)
	recorded, err := plans.Parse(complete.Text(), "repro.yaml")
	if err != nil || !strings.Contains(recorded.Size(), "5 nodes, 4 clients") {
		t.Fatalf("the recorded plan has %s: %v", recorded.Size(), err)
	}

	got := map[string]string{}
	for _, smaller := range recorded.Smaller() {
		if strings.Contains(smaller.How, "node") {
			test, _ := mustResolveRoles(t, string(smaller.Text()))
			got[smaller.How] = harness.AboutOf(test.Target).Roles.String()
			if test.Concurrency != 4 {
				t.Errorf("%s: %d clients, want two for each original app node", smaller.How, test.Concurrency)
			}
		}
	}
	want := map[string]string{"1 app node": "3 db, 1 app", "1 db node": "1 db, 2 app", "2 db nodes": "2 db, 2 app"}
	if !maps.Equal(got, want) {
		t.Errorf("the candidates are %v, want %v", got, want)
	}
}

func TestShrinkingKeepsTheNodesThatAnotherRoleNames(t *testing.T) {
	for roles, want := range map[string]string{
		`db: {run: sh, nodes: 3}, app: {run: "sh db1:6379", speaks: http}`:                   "2 db nodes",
		`db: {run: sh, nodes: 3}, app: {run: sh, env: {DB: db3}, speaks: http}`:              "",
		`db: {run: "sh {joiners:db1}", nodes: 3}, app: {run: "sh mydb1 db16", speaks: http}`: "1 db node, 2 db nodes",
		`worker: {run: sh app2}, app: {run: sh, nodes: 3, speaks: http}`:                     "2 app nodes",
	} {
		_, complete := mustResolveRoles(t, "roles: {"+roles+"}")
		var got []string
		for _, smaller := range complete.Smaller() {
			if strings.Contains(smaller.How, "node") {
				got = append(got, smaller.How)
			}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s\nthe candidates are %q, want %q", roles, got, want)
		}
	}
}

func TestASwarmKeepsTheSizesOfRoles(t *testing.T) {
	for seed := range 20 {
		test, _ := mustResolveRoles(t, "roles: {db: {target: etcd}, app: {run: go run ./app, nodes: 2, speaks: http}}\n"+
			"runtime: simulation\nnemesis: swarm\nseed: "+strconv.Itoa(seed))
		if got := harness.AboutOf(test.Target).Roles.String(); got != "3 db, 2 app" {
			t.Fatalf("seed %d has %s", seed, got)
		}
	}
}

func TestTheRuntimeFollowsFromTheRoles(t *testing.T) {
	cases := map[string]string{
		"db: {run: sh}":                          harness.NativeRuntime,
		"db: {run: go run ./db}":                 harness.NativeRuntime,
		"db: {image: redis}":                     harness.ContainerRuntime,
		"db: {target: missing}":                  harness.ContainerRuntime,
		"db: {target: installed, image: debian}": harness.ContainerRuntime,
	}
	if native.Allowed() == nil {
		cases["db: {target: installed}"] = harness.NativeRuntime
	}
	for db, want := range cases {
		if test, _ := mustResolveRoles(t, "roles: {"+db+", "+goApp+"}"); test.Runtime != want {
			t.Errorf("%s runs in %s, want %s", db, test.Runtime, want)
		}
	}
}

func TestARoleInheritsTheTimingOfASlowFailover(t *testing.T) {
	plan := "roles: {db: {target: postgres/patroni-sync}, " + goApp + "}"
	test, _ := mustResolveRoles(t, plan)
	failover := harness.AboutOf(test.Target).Failover
	outlastsFailover := func(s harness.Strike) bool {
		return s.Fault.Name() == "partition:db.leader-or-one" && s.For > failover
	}
	if lanes, err := harness.Plan(test); err != nil || !slices.ContainsFunc(lanes[0], outlastsFailover) {
		t.Errorf("no default partition of the primary outlasts %s: %v, %v", failover, lanes, err)
	}

	_, complete := mustResolveRoles(t, plan+"\ntime_limit: 2m") // too short for the standard faults
	if failover != 30*time.Second || complete.Nemesis != "partition:db.leader" || complete.FaultDuration <= failover {
		t.Errorf("%s lasts %s, and a failover takes %s", complete.Nemesis, complete.FaultDuration, failover)
	}
}

func TestRolesThatAreRefused(t *testing.T) {
	const app = "app: {run: sh, speaks: http}"
	cases := map[string]string{
		"roles: {db: {run: sh}}":                                                        "no role speaks",
		"roles: {db: {run: sh, speaks: redis}, " + app + "}":                            "db and app both speak",
		"roles: {data: {run: sh}, " + app + "}":                                         "{data} is a placeholder",
		"roles: {leader: {run: sh}, " + app + "}":                                       "leader",
		"roles: {localhost: {run: sh}, " + app + "}":                                    "reserved",
		"roles: {../x: {run: sh}, " + app + "}":                                         "invalid role name",
		"roles: {app1: {run: sh}, " + app + "}\nnodes: 2":                               "both use the name app1",
		"roles: {db: {port: 1}, " + app + "}":                                           "role db: the role has no server",
		"roles: {db: {run: sh, nodes: -1}, " + app + "}":                                "role db: invalid node count",
		"roles: {db: {run: sh, nodes: 999999999}, " + app + "}":                         "too many nodes",
		"roles: {db: {run: sh, formed: x}, " + app + "}":                                "add port: PORT",
		"roles: {db: {run: sh, entrypoint: x}, " + app + "}":                            "an entrypoint needs an image",
		"roles: {db: {run: 'sh {ap}'}, " + app + "}":                                    "{app}",
		"roles: {db: {target: etc}, " + app + "}":                                       `role db: unknown target "etc"`,
		"roles: {db: {target: lww}, " + app + "}":                                       "lww cannot be a role",
		"roles: {db: {target: etcd, run: sh}, " + app + "}":                             `"run" does not apply to the built-in target etcd`,
		"roles: {" + app + "}\nport: 80":                                                `cannot have "port" at its top level`,
		"roles: {db: {image: redis}, " + app + "}\nruntime: containers":                 "the role app cannot run in the containers runtime",
		"roles: {db: {image: redis, run: '{app:{ip}}'}, " + goApp + "}":                 "{ip} does not work",
		"roles: {db: {image: redis, empty: x}, " + goApp + "}":                          `the role's "empty" does not work with an image`,
		"roles: {db: {image: redis, run: go run ./db}, " + goApp + "}":                  `remove the role's "image"`,
		"roles: {db: {run: go run ./db, empty: x}, " + goApp + "}\nruntime: containers": `the role's "empty" does not work in the containers`,
	}
	for text, want := range cases {
		if _, _, err := resolveRoles(text); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot %v, want a refusal with %q", text, err, want)
		}
	}
}

func TestVariablesAndSecretsOfRoles(t *testing.T) {
	t.Setenv("DB_SECRET", "hunter2-db")
	t.Setenv("APP_SECRET", "hunter2-app")
	test, complete := mustResolveRoles(t, `
env: {LEVEL: info}
roles:
  db: {target: etcd, env: [DB_SECRET]}
  app: {run: go run ./app, speaks: http, env: {LEVEL: debug, URL: "{env:APP_SECRET}@{db}"}}`)

	if env := serverOf(t, test, 0).Env; env["LEVEL"] != "info" || env["DB_SECRET"] != "hunter2-db" || env["URL"] != "" {
		t.Errorf("db has the environment %v", env)
	}
	if env := serverOf(t, test, 1).Env; env["LEVEL"] != "debug" || env["URL"] != "hunter2-app@db1,db2,db3" || env["DB_SECRET"] != "" {
		t.Errorf("app has the environment %v", env)
	}
	shown := string(complete.Text()) + test.Target.(*roleSet).speaker.clients.Secrets.Redact("hunter2-db hunter2-app")
	if strings.Contains(shown, "hunter2") {
		t.Errorf("a secret is shown:\n%s", shown)
	}
}

func TestCommandOfAnImage(t *testing.T) {
	for keys, want := range map[string][2]string{
		"":                                    {"", ""},
		"run: '--name {name}'":                {"", "--name db"},
		"entrypoint: 'serve {app}'":           {"serve app", ""},
		"entrypoint: serve, run: --port 6379": {"serve --port 6379", ""},
	} {
		test, _ := mustResolveRoles(t, "roles: {db: {image: redis, nodes: 1, "+keys+"}, "+goApp+"}")
		p := serverOf(t, test, 0)
		if got := [2]string{strings.Join(p.Command, " "), strings.Join(p.Args, " ")}; got != want || len(p.Env) > 0 {
			t.Errorf("with %q, the entrypoint and the command are %q and the environment is %v; want %q", keys, got, p.Env, want)
		}
	}
}

func TestAnImageGetsOnlyTheFilesOfTheProject(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("db.conf", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	test, _ := mustResolveRoles(t, "image: registry.example:5000/team/db:7\nspeaks: redis\nrun: /bin/sh /etc/passwd --config={here}/db.conf")
	server := test.Target.(*target)
	if got := server.imageSpec(harness.Env{Nodes: 1}).Shown; !slices.Equal(got, []string{filepath.Join(server.here, "db.conf")}) {
		t.Errorf("the container gets %q", got)
	}
	if server.Name() != "db" || test.Runtime != harness.ContainerRuntime {
		t.Errorf("%s runs in %s", server.Name(), test.Runtime)
	}
}

func TestARoleThatAddressesN1GetsAdvice(t *testing.T) {
	for address, wantsAdvice := range map[string]bool{"n1:8080": true, "http://n1:8080": true, "db1:8080": false, "admin1:8080": false} {
		test, _ := mustResolveRoles(t, `roles: {db: {run: "sh {joiners:-join `+address+`}"}, `+goApp+"}")
		err := test.Target.(*roleSet).explain(nodes.RoleError{Role: "db", Err: errors.New("db2 exited")})
		if strings.Contains(err.Error(), "replace n1 with db1") != wantsAdvice {
			t.Errorf("%s: %v", address, err)
		}
	}
}
