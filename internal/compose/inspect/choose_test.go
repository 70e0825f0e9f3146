package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// observed returns an inspection that has seen services, each described as "NAME KIND [USED...]". A kind is a protocol, "sentinel",
// "unknown", "job" or "worker". The image is named after the service.
func observed(t *testing.T, p plans.Plan, services string) *inspection {
	t.Helper()
	in := &inspection{project: &project.Project{}}
	in.references.project = in.project
	in.Plan = p
	in.Speaks = p.Speaks
	for _, name := range []string{"redis", "etcd", "postgres", "mysql", "zookeeper", "redpanda"} {
		in.Datastores = append(in.Datastores, nodes.Protocol{Name: name, Family: &product.Family{Words: []string{name}}})
	}
	for service := range strings.SplitSeq(services, ",") {
		fields := strings.Fields(service)
		s := serverOf(fields[0], fields[1])
		s.contacted = fields[2:]
		in.identify(s)
		in.servers = append(in.servers, s)
		in.project.Containers = append(in.project.Containers, s.Container)
	}

	in.try = func(_ context.Context, f *front) { // a proxy passes its requests to the web services
		if f.isProxy() {
			f.reached = in.where(in.isWebService)
		}
	}

	var err error
	if in.Choices, err = ReadChoices(p, in.project); err != nil {
		t.Fatal(err)
	}
	return in
}

// withoutLog is a node that adds nothing to an error.
type withoutLog struct{ observable }

func (withoutLog) Explain(_ context.Context, err error) error { return err }

func serverOf(name, kind string) *server {
	s := &server{Container: &project.Container{Node: name, Service: name, Image: project.Stem(name)}, protocols: map[int]string{}}
	s.node = withoutLog{}
	const port = 1000
	switch kind {
	case "job":
		s.seen.HasExited = true
		return s
	case "worker":
		s.Restart.AfterSuccess = true
		return s
	case "unknown":
	case "sentinel":
		s.protocols[port] = "redis"
		s.facts = &product.Facts{IsMonitor: true}
	case "http":
		s.protocols[port] = kind
	default:
		s.protocols[port] = kind
		s.facts = &product.Facts{}
	}
	s.seen.Ports = []int{port}
	return s
}

func TestChoose(t *testing.T) {
	tests := []struct {
		name, services string
		plan           plans.Plan
		want           string // "PROTOCOL [CONNECT] [MEMBERS]", or a part of the error
	}{
		{name: "unrelated names", services: "alpha etcd, beta etcd, setup job", want: "etcd [alpha beta] [alpha beta]"},
		{
			name: "monitors", services: "master redis, replica-1 redis master, sentinel-1 sentinel master, redis-commander http master",
			want: "redis [master replica-1] [master replica-1 sentinel-1]",
		},
		{
			name: "a datastore that uses another", services: "etcd1 etcd, haproxy postgres pg1, pg1 postgres etcd1, pg2 postgres etcd1",
			want: "postgres [pg1 pg2] [etcd1 pg1 pg2]",
		},
		{
			name: "the parts of a datastore", services: "grafana http, pd0 etcd, tidb mysql tikv0, tikv0 unknown pd0 tidb",
			want: "mysql [tidb] [pd0 tidb tikv0]",
		},
		{
			name: "an application", services: "app-1 http db, app-2 http, db postgres, mailer worker, nginx http",
			want: "http [nginx] [app-1 app-2 db mailer nginx]",
		},
		{
			name: "the datastore of an application", services: "app http db, db postgres", plan: plans.Plan{Connect: []string{"db"}},
			want: "postgres [db] [db]",
		},
		{
			name: "the protocol decides", services: "cache redis, db postgres", plan: plans.Plan{Speaks: "postgres"},
			want: "postgres [db] [db]",
		},
		{name: "two datastores", services: "cache redis, db postgres", want: "cannot tell which services to test: cache (redis); or db (postgres)"},
		{name: "an application that is not connected yet", services: "app http, db postgres", want: "--connect app"},
		{name: "an application that does not listen yet", services: "app worker db, db postgres", want: "cannot tell whether app is the server"},
		{
			name: "a datastore that has not come up", services: "haproxy http postgres1, postgres1 http",
			want: "postgres1 looks like a datastore, but does not respond",
		},
		{name: "no client", services: "minio1 unknown zoo1, zoo1 zookeeper", want: "no client for S3"},
		{name: "an unknown protocol", services: "server unknown", want: "does not recognize the protocol of server"},
	}
	for _, test := range tests {
		c, err := observed(t, test.plan, test.services).choose(t.Context())
		got := fmt.Sprint(c.protocol, " ", namesOf(c.connect), " ", namesOf(c.members))
		if err == nil && got != test.want || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %s, %v; want %s", test.name, got, err, test.want)
		}
	}
}

func TestARoleIsNotNamedLikeOneOfItsNodes(t *testing.T) {
	p := plans.Plan{Connect: []string{"redis", "redis-replica"}, Members: []string{"sentinel", "master", "slave"}}
	in := observed(t, p, "master redis, redis redis, redis-replica redis, sentinel-a sentinel, sentinel-b sentinel, slave redis")
	if got, want := in.Choices.Roles().String(), "2 redis-nodes, 2 servers, 2 sentinel"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAReportedDataDirectoryIsPutOnTheDisk(t *testing.T) {
	in := observed(t, plans.Plan{}, "bare etcd, covered etcd, relative etcd, sharing1 etcd, sharing2 etcd, volatile etcd")
	shared := project.NewVolume("shared")
	for _, s := range in.servers {
		s.facts.Data = []string{"/var/lib/" + s.Node}
		switch s.stem() {
		case "covered":
			s.AddMount(project.Mount{Store: project.NewVolume("own"), Target: "/var/lib"})
		case "relative":
			s.WorkingDir = "/work"
			s.facts.Data = []string{"default.etcd"}
		case "sharing":
			s.AddMount(project.Mount{Store: shared, Target: "/var/lib"})
		case "volatile":
			s.Tmpfs = map[string]string{"/var": ""}
		}
	}

	var found plans.Plan
	in.choicesOf(choice{connect: in.servers, members: in.servers}).addTo(&found)
	want := []string{"bare:/var/lib/bare", "relative:/work/default.etcd"}
	if !slices.Equal(found.Data, want) {
		t.Errorf("got %q, want %q", found.Data, want)
	}
}

func TestMembersThatShareTheirDataAreNamedAndCanBeSeparated(t *testing.T) {
	for _, data := range [][]string{nil, {"/data"}} {
		in := observed(t, plans.Plan{Data: data}, "a redis, b redis")
		shared := project.NewVolume("shared")
		for _, s := range in.servers {
			s.AddMount(project.Mount{Store: shared, Target: "/data"})
		}

		c := choice{connect: in.servers, members: in.servers}
		choices := in.choicesOf(c)
		got := fmt.Sprint(in.describeData(choices), " ", in.dataNotes(c, choices))
		if data == nil && !strings.Contains(got, "/data is shared by a and b") || data != nil && got != "/data []" {
			t.Errorf("with the data %q: %s", data, got)
		}
	}
}

func TestTheDataOfAnUnknownServerIsTakenFromItsCommand(t *testing.T) {
	in := observed(t, plans.Plan{}, "tikv0 unknown")
	in.servers[0].Command = []string{"--data-dir=/data/tikv0", "--log-file=/logs/tikv0.log"}
	if got := in.choicesOf(choice{connect: in.servers, members: in.servers}).Data["tikv0"]; !slices.Equal(got, []string{"/data/tikv0"}) {
		t.Errorf("got %q", got)
	}
}
