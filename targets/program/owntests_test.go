package program_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/targets/program"
)

// aboutOwnTests describes a project with a cluster of etcd and a client, whose plan has a test and some further keys.
func aboutOwnTests(t *testing.T, keys string) (harness.About, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	const project = `services:
  etcd1: {image: etcd}
  etcd2: {image: etcd}
  client: {image: python}
`
	if err := os.WriteFile("compose.yaml", []byte(project), 0o644); err != nil {
		t.Fatal(err)
	}
	p, err := plans.Parse([]byte("compose: compose.yaml\ntests: {parallel_driver_put: {client: put}}\n"+keys), "plan.yaml")
	if err != nil {
		t.Fatal(err)
	}
	target, err := program.Target(p)
	if err != nil {
		return harness.About{}, err
	}
	return harness.AboutOf(target), nil
}

func TestADatastoreUnderOwnTestsKeepsItsLeaderAndItsKnownBugs(t *testing.T) {
	about, err := aboutOwnTests(t, "members: [client, etcd:2379/etcd]")
	if err != nil {
		t.Fatal(err)
	}
	if first := about.Roles[0]; first.Name != "etcd" || !first.HasLeader {
		t.Errorf("the first role is %+v", first)
	}
	if !slices.ContainsFunc(about.KnownBugs, func(b harness.KnownBug) bool { return strings.Contains(b.Title, "etcd") }) {
		t.Errorf("the known bugs are %+v", about.KnownBugs)
	}
}

func TestOwnTestsWithASingleMemberGetNoNetworkFaults(t *testing.T) {
	for members, want := range map[string]string{"etcd1": "pause", "etcd1, client": "partition+slow+pause"} {
		if about, err := aboutOwnTests(t, "members: ["+members+"]"); err != nil || about.Recommended.Nemesis != want {
			t.Errorf("with %s, got %q and %v, want %q", members, about.Recommended.Nemesis, err, want)
		}
	}
}

func TestOwnTestsRefuseTheKeysOfClients(t *testing.T) {
	if _, err := aboutOwnTests(t, "connect: etcd1"); err == nil || !strings.Contains(err.Error(), `"connect" cannot be used with "tests"`) {
		t.Errorf("got %v", err)
	}
}
