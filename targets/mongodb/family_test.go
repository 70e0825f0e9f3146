package mongodb

import (
	"context"
	"net"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/securedtest"
)

// helloOf returns the response of a server with some further fields.
func helloOf(fields string) string { return `{"ok": 1, "maxWireVersion": 25, ` + fields + `}` }

func concernsOf(w, source string) string {
	return `{"ok": 1, "defaultWriteConcern": {"w": ` + w + `}, "defaultWriteConcernSource": "` + source + `"}`
}

func TestExamineFindsWhatTheTopologyPromises(t *testing.T) {
	const (
		members = `"setName": "rs", "primary": "a:1", "me": "b:1", "secondary": true, "hosts": ["a:1", "b:1"]`
		denied  = `{"ok": 0, "code": 13}`
	)
	nothing := []harness.Guarantee{harness.Nothing}
	data := []string{"/data/db"}
	for name, c := range map[string]struct {
		responses map[string]string
		args      []string
		want      product.Facts
	}{
		"a replica set": {
			responses: map[string]string{
				"hello": helloOf(members), "getDefaultRWConcern": concernsOf(`"majority"`, "implicit"),
				"replSetGetConfig": `{"ok": 1, "config": {"settings": {"electionTimeoutMillis": 1000}}}`,
				"getCmdLineOpts":   `{"ok": 1, "parsed": {"storage": {"dbPath": "/srv"}}}`,
			},
			want: product.Facts{Source: "a", Failover: 26 * time.Second, Data: []string{"/srv"}},
		},
		"an operator's w:1 is for the test to find": {
			responses: map[string]string{"hello": helloOf(members), "getDefaultRWConcern": concernsOf("1", "global")},
			want:      product.Facts{Source: "a", Failover: 35 * time.Second, Data: data},
		},
		"an arbiter makes w:1 the default": {
			responses: map[string]string{"hello": helloOf(members + `, "arbiters": ["c:1"]`), "getDefaultRWConcern": concernsOf("1", "implicit")},
			want:      product.Facts{Source: "a", Failover: 35 * time.Second, Data: data, Promises: nothing},
		},
		"so does version 4.4": {
			responses: map[string]string{"hello": helloOf(members)},
			want:      product.Facts{Source: "a", Failover: 35 * time.Second, Data: data, Promises: nothing},
		},
		"a standalone server": {
			responses: map[string]string{"hello": helloOf(`"isWritablePrimary": true`)},
			want:      product.Facts{Failover: quickCatchUp, Data: data, Promises: nothing},
		},
		"before rs.initiate": {
			responses: map[string]string{"hello": helloOf(`"isreplicaset": true`), "getCmdLineOpts": denied, "listDatabases": denied},
			want:      product.Facts{IsPartial: true, Data: data},
		},
		"a mongos": {
			responses: map[string]string{
				"hello": helloOf(`"isWritablePrimary": true, "msg": "isdbgrid"`), "getDefaultRWConcern": concernsOf(`"majority"`, "implicit"),
			},
			want: product.Facts{Failover: 35 * time.Second},
		},
		"a config server that requires a login": {
			responses: map[string]string{"hello": helloOf(members), "getCmdLineOpts": denied, "listDatabases": denied},
			args:      []string{"mongod", "--configsvr"},
			want:      product.Facts{IsBackend: true, Source: "a", Failover: 35 * time.Second, Data: []string{"/data/configdb"}},
		},
	} {
		got, err := examineFake(t, c.responses, c.args...)
		c.want.Name = productName
		c.want.Settings = got.Settings // see TestTheSettingsThatAreRisky
		if !reflect.DeepEqual(got, c.want) || err != nil {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}

	_, err := examineFake(t, map[string]string{"hello": helloOf(members), "getCmdLineOpts": denied, "listDatabases": denied})
	if !isRejection(err) {
		t.Errorf("a member that requires a login: got %v, want a rejection", err)
	}
}

func examineFake(t *testing.T, responses map[string]string, args ...string) (product.Facts, error) {
	server := &fakeServer{responses: responses}
	return examine(t.Context(), product.Server{
		Launch: securedtest.Launch(nil, nil, args...), Port: port,
		Dial: func(ctx context.Context, _ int) (net.Conn, error) { return server.dial(ctx) },
	})
}

func TestTheLoginComesFromEachImagesVariables(t *testing.T) {
	for want, env := range map[product.Login]map[string]string{
		{User: "a", Password: "from a file"}: {"MONGO_INITDB_ROOT_USERNAME": "a", "MONGO_INITDB_ROOT_PASSWORD_FILE": "/secret"},
		{User: "b", Password: "p"}:           {"MONGODB_INITDB_ROOT_USERNAME": "b", "MONGODB_INITDB_ROOT_PASSWORD": "p"},
		{User: "root", Password: "q"}:        {"MONGODB_INITIAL_PRIMARY_ROOT_PASSWORD": "q"},
		{}:                                   {"MONGO_INITDB_DATABASE": "shop"},
	} {
		if got := login(securedtest.Launch(env, map[string]string{"/secret": "from a file\n"})); got != want {
			t.Errorf("%v: got %+v, want %+v", env, got, want)
		}
	}
}

func TestFlagsOverrideTheConfigurationFile(t *testing.T) {
	files := map[string]string{"/etc/m.conf": "sharding: {clusterRole: shardsvr}\nreplication: {replSetName: rs1}\nstorage: {dbPath: /a}\n"}
	got := configurationOf(securedtest.Launch(nil, files, "sh", "-c", "exec mongod -f /etc/m.conf --dbpath=/b"))
	if got.Sharding.Role != shardRole || got.Replication.Set != "rs1" || got.dataDirectory() != "/b" {
		t.Errorf("got %+v", got)
	}
}

func TestAnOptionCannotAddKeysToTheConfigurationFile(t *testing.T) {
	lines := strings.Join(configLines(record.Options{"net.serviceExecutor": "a\nsecurity.keyFile: /b"}), "\n")
	if strings.Contains(lines, "\nsecurity") {
		t.Errorf("got %s", lines)
	}
}

func TestTheSettingsThatAreRisky(t *testing.T) {
	const read = "read concern=local"
	const primary = `"setName": "rs", "me": "a:1", "primary": "a:1", "isWritablePrimary": true, `
	const members, withArbiter = primary + `"hosts": ["a:1", "b:1", "c:1"]`, primary + `"hosts": ["a:1", "b:1"], "arbiters": ["c:1"]`
	for _, c := range []struct {
		hello, w string
		want     []string
	}{
		{members, `"majority"`, []string{read}},
		{members, "1", []string{"write concern=w:1", read}},
		{withArbiter, `"majority"`, []string{read, "arbiters=1"}},
	} {
		facts, err := examineFake(t, map[string]string{"hello": helloOf(c.hello), "getDefaultRWConcern": concernsOf(c.w, "global")})
		var risky []string
		for _, s := range facts.Settings {
			if s.Risk != nil {
				risky = append(risky, s.String())
			}
		}
		if !reflect.DeepEqual(risky, c.want) || err != nil {
			t.Errorf("w:%s with %s: got %q, %v; want %q", c.w, c.hello, risky, err, c.want)
		}
	}
}
