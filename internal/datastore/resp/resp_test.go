package resp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

type replies = map[string]string

func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	t.Cleanup(cancel)
	return ctx
}

func TestRedirects(t *testing.T) {
	const toN2 = "-MOVED 7 n2:6379"
	for name, c := range map[string]struct {
		replies replies
		sent    string
		err     string // how the error begins
	}{
		"MOVED": {replies{"n1 SET": toN2, "n2 SET": "+OK"}, "n1 SET, n2 SET", "<nil>"},
		"MOVED and then ASK": {replies{"n1 SET": toN2, "n2 SET": "-ASK 7 n3:6379", "n3 ASKING": "+OK", "n3 SET": "+OK"},
			"n1 SET, n2 SET, n3 ASKING, n3 SET", "<nil>"},
		"no reply to ASKING": {replies{"n1 SET": "-ASK 7 n2:6379", "n2 ASKING": ""}, "n1 SET, n2 ASKING", "not applied: ASKING"},
		"a loop": {replies{"n1 SET": toN2, "n2 SET": toN2},
			"n1 SET" + strings.Repeat(", n2 SET", maxRedirects), "not applied: redirected more than 5 times: MOVED 7"},
		"another host":              {replies{"n1 SET": "-MOVED 7 db.invalid:6379"}, "n1 SET", `not applied: redirected to "db.invalid:6379"`},
		"an unreachable node":       {replies{"n1 SET": "-MOVED 7 n9:6379"}, "n1 SET", "not applied: n1 cannot reach n9"},
		"no address":                {replies{"n1 SET": "-MOVED 7"}, "n1 SET", "not applied: MOVED 7"},
		"CLUSTERDOWN":               {replies{"n1 SET": toN2, "n2 SET": "-CLUSTERDOWN no leader"}, "n1 SET, n2 SET", "not applied: CLUSTERDOWN"},
		"no reply after a redirect": {replies{"n1 SET": toN2, "n2 SET": ""}, "n1 SET, n2 SET", "outcome unknown"},
		"an error that quotes one":  {replies{"n1 SET": "-ERR MOVED n2:6379"}, "n1 SET", "outcome unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := &fakeCluster{replies: c.replies}
			_, err := cluster.client(t).Do(testContext(t), "SET", "k", 1)

			if !strings.HasPrefix(fmt.Sprint(err), c.err) || errors.Is(err, harness.ErrNotApplied) != strings.HasPrefix(c.err, "not applied") {
				t.Errorf("got %v, want %s", err, c.err)
			}
			if sent := cluster.log(); sent != c.sent {
				t.Errorf("sent %s, want %s", sent, c.sent)
			}
		})
	}
}

func TestATimeoutOfOnePeerRechecksAll(t *testing.T) {
	cluster := &fakeCluster{replies: replies{"n1 GET": "-MOVED 7 n2:6379", "n2 GET": ":1", "n1 SET": "-MOVED 8 n3:6379", "n3 SET": "hang"}}
	c := cluster.client(t)
	if _, err := c.Do(testContext(t), "GET", "a"); err != nil || cluster.probes != 0 {
		t.Fatalf("got %v after %d probes", err, cluster.probes)
	}

	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	_, err := c.Do(ctx, "SET", "b", 1)
	if err == nil || errors.Is(err, harness.ErrNotApplied) || cluster.probes != 1 || c.lines["n2"] != nil {
		t.Errorf("got %v after %d probes, with the connections %v", err, cluster.probes, c.lines)
	}
}

func TestAConnToOneServerFollowsNoRedirect(t *testing.T) {
	cluster := &fakeCluster{replies: replies{"n1 GET": "-MOVED 7 n2:6379"}}
	c := NewConn(cluster.dialHome)
	defer func() { _ = c.Close() }()

	_, err := c.Do(testContext(t), "GET", "k")
	if textOf(err) != "MOVED 7 n2:6379" || !errors.Is(err, harness.ErrNotApplied) || cluster.log() != "n1 GET" {
		t.Errorf("got %v after %s", err, cluster.log())
	}
}

func TestOpeningCommands(t *testing.T) {
	for name, c := range map[string]struct {
		replies replies
		err     string
	}{
		"AUTH and PING are not pipelined": {replies{"n1 AUTH": "+OK"}, "<nil>"},
		"no PING":                         {replies{"n1 AUTH": "+OK", "n1 PING": "-ERR unknown command 'PING'"}, "<nil>"},
		"a follower redirects PING":       {replies{"n1 AUTH": "+OK", "n1 PING": "-MOVED 0 n2:6379"}, "<nil>"},
		"a wrong password":                {replies{"n1 AUTH": "-WRONGPASS no"}, "not applied: connect: WRONGPASS no"},
	} {
		cluster := &fakeCluster{replies: c.replies}
		if err := cluster.client(t, "password").Connect(testContext(t)); fmt.Sprint(err) != c.err {
			t.Errorf("%s: got %v, want %s", name, err, c.err)
		}
	}
}

func TestUnsupportedCommands(t *testing.T) {
	for text, want := range map[string]bool{
		"ERR unknown command 'EVAL', with args beginning with: ":        true,
		"unknown command 'eval'":                                        true,
		"ERR unknown subcommand 'x'":                                    true,
		"ERR Unsupported command: eval":                                 true,
		"Error command EVAL not supported":                              true,
		"NOPERM this user has no permissions to run the 'eval' command": true,
		"ERR Error running script: unknown command 'x'":                 false,
		"ERR Unknown Redis command called from script":                  false,
		"ERR replication is not supported":                              false,
	} {
		err := outcome(Error(text))
		if errors.Is(err, harness.ErrUnsupported) != want || errors.Is(err, harness.ErrNotApplied) != want {
			t.Errorf("got %v, want unsupported = %t", err, want)
		}
	}
}

// A refusal accuses a server if the command takes effect after all, so adding one must be deliberate.
func TestRefusals(t *testing.T) {
	codes := strings.Fields("READONLY NOREPLICAS MASTERDOWN LOADING MISCONF OOM BUSY NOPRIMARY MOVED ASK TRYAGAIN CROSSSLOT CLUSTERDOWN")
	for _, code := range codes {
		if err := outcome(Error(code + " because")); !errors.Is(err, harness.ErrNotApplied) {
			t.Errorf("got %v, want a failure", err)
		}
	}
	if known := len(refusals) + len(clusterRefusals); known != len(codes) {
		t.Errorf("%d refusals, %d tested", known, len(codes))
	}
}

const clusterNodes = `a1 10.77.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460
b2 10.77.0.2:6379@16379,db2 master,fail? - 0 0 2 connected 5461-10922 [93->-a1]
c3 10.77.0.3:6379@16379 master,fail - 0 0 3 disconnected 10923-16383
d4 10.77.0.4:6379@6379 slave a1 0 0 connected 0-16383
e5 10.77.0.5:6379@16379 master - 0 0 0 connected
f6 n6:6379@6379 master - 0 0 connected 0-16383
not connected
`

func TestParseMembers(t *testing.T) {
	want := []member{
		{address: "10.77.0.1:6379", myself: true, primary: true}, {address: "10.77.0.2:6379", primary: true},
		{address: "10.77.0.3:6379"}, {address: "10.77.0.4:6379"}, {address: "10.77.0.5:6379"}, {address: "n6:6379", primary: true},
	}
	same := func(a, b member) bool {
		return a.address == b.address && a.myself == b.myself && a.primary == b.primary
	}
	if got := parseMembers(clusterNodes); !slices.EqualFunc(got, want, same) {
		t.Errorf("got %+v", got)
	}
}

func TestTopology(t *testing.T) {
	const primary = "a1 10.77.0.1:6379@16379 master - 5 6 1 connected 0-16383\n"
	want, _ := Topology("a1 :6379@16379 myself,master - 0 0 1 connected 0-16383\nb2 10.77.0.2:6379@16379 slave a1 7 8 1 connected\n")
	for role, agrees := range map[string]bool{"myself,slave a1": true, "myself,master -": false, "slave,fail? a1": false} {
		got, err := Topology("b2 10.77.0.2:6379@16379 " + role + " 0 0 1 connected\n" + primary)
		if slices.Equal(got, want) != agrees || (err != nil) != strings.Contains(role, "fail") {
			t.Errorf("%s: got %q, %v", role, got, err)
		}
	}
}

func TestTraits(t *testing.T) {
	const role = "*1\r\n+master"
	for name, c := range map[string]struct {
		replies replies
		want    Traits
		fails   bool
	}{
		"no optional command":              {},
		"unknown commands end connections": {replies: replies{"n1 CLUSTER": "", "n1 INFO": "", "n1 ROLE": ""}},
		"ROLE without MULTI":               {replies: replies{"n1 ROLE": role}},
		"MULTI without ROLE":               {replies: replies{"n1 MULTI": "+OK", "n1 EXEC": "*0"}},
		"Redis": {want: Traits{Replicated: true, HasRole: true}, replies: replies{
			"n1 CLUSTER": "-ERR This instance has cluster support disabled", "n1 INFO": bulk("role:master\r\n"),
			"n1 ROLE": role, "n1 MULTI": "+OK", "n1 EXEC": "*0",
		}},
		"out of memory": {want: Traits{HasRole: true}, replies: replies{"n1 ROLE": role, "n1 MULTI": "+OK", "n1 EXEC": "-OOM no"}},
		"Redis Cluster": {want: Traits{Clustered: true}, replies: replies{"n1 CLUSTER": bulk(clusterNodes)}},
		"no leader yet": {fails: true, replies: replies{"n1 CLUSTER": "-CLUSTERDOWN The cluster is down"}},
		"no server yet": {fails: true, replies: replies{"n1 PING": ""}},
	} {
		cluster := &fakeCluster{replies: c.replies}
		got, err := new(Server).probe(testContext(t), cluster.dialHome)
		if (err != nil) != c.fails || err == nil && got != c.want {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestLastExchange(t *testing.T) {
	for reply, want := range map[string]string{
		"+OK": "OK", "$-1": "(nil)", bulk(""): `""`, "*2\r\n:1\r\n" + bulk("a b"): `[1 "a b"]`, "-ERR no way": "ERR no way", "": "",
	} {
		c := (&fakeCluster{replies: replies{"n1 SET": reply}}).client(t)
		_, _ = c.Do(testContext(t), "SET", "a key", 7)
		if request, response := c.LastExchange(); request != `SET "a key" 7` || response != want {
			t.Errorf("got %s and %s, want %s", request, response, want)
		}
	}
}
