package etcd

import (
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

func launch(command string, variables map[string]string) product.Launch {
	files := map[string]string{
		"/etc/etcd.yaml": "name: m1\ndata-dir: /of/file\nelection-timeout: 5000\nlog-level: warn\n",
		"/etc/named.yml": "name: m2\n",
		"/run/secret":    "from-file\n",
	}
	return product.Launch{Args: strings.Fields(command), Env: variables, ReadFile: func(path string) string { return files[path] }}
}

func TestLoginOfALaunch(t *testing.T) {
	for want, variables := range map[product.Login]map[string]string{
		{}:                                    {"ALLOW_NONE_AUTHENTICATION": "yes"},
		{User: "root", Password: "secret"}:    {"ETCD_ROOT_PASSWORD": "secret"},
		{User: "root", Password: "from-file"}: {"ETCD_ROOT_PASSWORD_FILE": "/run/secret"},
	} {
		if got := loginOf(launch("etcd", variables)); got != want {
			t.Errorf("%v: got %+v, want %+v", variables, got, want)
		}
	}
}

func TestConfigurationOfALaunch(t *testing.T) {
	for _, test := range []struct {
		command   string
		variables map[string]string
		data      []string
		failover  time.Duration
	}{
		{"etcd", nil, []string{"default.etcd"}, 0},
		{"etcd -name m1", nil, []string{"m1.etcd"}, 0},
		{"etcd --data-dir=/a --wal-dir /b --election-timeout 2000", nil, []string{"/a", "/b"}, 12 * time.Second},
		{"etcd", map[string]string{"ETCD_DATA_DIR": "/a", "ETCD_ELECTION_TIMEOUT": "2000"}, []string{"/a"}, 12 * time.Second},
		{"run.sh", map[string]string{"BITNAMI_APP_NAME": "etcd"}, []string{"/bitnami/etcd/data"}, 0},
		{"etcd --config-file /etc/etcd.yaml", nil, []string{"/of/file"}, 24 * time.Second},
		{"etcd --data-dir /ignored", map[string]string{"ETCD_CONFIG_FILE": "/etc/named.yml"}, []string{"m2.etcd"}, 0},
		{"etcd --config-file /not/mounted.yaml", nil, nil, 0},
	} {
		c := configurationOf(launch(test.command, test.variables))
		if !slices.Equal(c.directories(), test.data) || c.failover() != test.failover {
			t.Errorf("%s with %v: got %q and %s, want %q and %s",
				test.command, test.variables, c.directories(), c.failover(), test.data, test.failover)
		}
	}
}

func TestOnlyMembersOfOneClusterAreCompared(t *testing.T) {
	here := &pb.ResponseHeader{ClusterId: 1, MemberId: 1, Revision: 5}
	for other, want := range map[*pb.ResponseHeader]bool{
		{ClusterId: 1, MemberId: 2, Revision: 6}: true,
		{ClusterId: 1, MemberId: 2, Revision: 5}: false,
		{ClusterId: 2, MemberId: 2, Revision: 6}: false,
		{ClusterId: 1, MemberId: 1, Revision: 6}: false,
	} {
		if got := isBehind(here, other); got != want {
			t.Errorf("%v: got %t, want %t", other, got, want)
		}
	}
}
