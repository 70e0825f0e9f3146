package clients

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/workloads"
)

// redirecting is a cluster of three nodes that share lists, queues, logs and locks. Its fields say how it redirects writes.
type redirecting struct {
	toLeader  int    // the status with which followers refuse a write; 0 if they apply it
	afterward int    // the status that follows a write; 0 for 200
	host      string // in the Location of that status; "" for the node itself
	forgets   bool   // writes have no effect

	mu      sync.Mutex
	leader  string
	values  map[string][]int64
	holders map[string]string
}

func (s *redirecting) serve(node string, w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	path, holder := r.URL.Path, r.URL.Query().Get("by")
	values := s.values[path]
	respond := func(result any) { _ = json.NewEncoder(w).Encode(result) }

	switch {
	case strings.HasSuffix(path, "/forbidden"):
		http.Redirect(w, r, "/login", s.afterward)
	case r.Method == http.MethodGet && strings.HasPrefix(path, "/logs/"):
		var records [][2]int64
		for offset := 1; offset < len(values); offset++ { // the first record has the offset 0
			records = append(records, [2]int64{int64(offset), values[offset]})
		}
		respond(records)
	case r.Method == http.MethodGet:
		respond(values)
	case node != s.leader && s.toLeader != 0:
		http.Redirect(w, r, "http://"+s.leader+":8080"+r.URL.RequestURI(), s.toLeader)
	case holder != "" && r.Method == http.MethodPost && s.holders[path] == "":
		s.holders[path] = holder
	case holder != "" && r.Method == http.MethodDelete && s.holders[path] == holder:
		delete(s.holders, path)
	case holder != "":
		w.WriteHeader(http.StatusConflict)
	case r.Method == http.MethodDelete && len(values) == 0:
		respond(nil)
	case r.Method == http.MethodDelete:
		respond(values[0])
		s.values[path] = values[1:]
	default:
		var value int64
		if _ = json.Unmarshal(body, &value); !s.forgets {
			s.values[path] = append(values, value)
		}
		if s.afterward != 0 {
			http.Redirect(w, r, s.host+path, s.afterward)
			return
		}
		respond(len(values))
	}
}

// start returns a client of n2 after the redirects have been tested as in a run, with n1 as the leader.
func (s *redirecting) start(t *testing.T, plan string, w harness.Workload) harness.Client {
	t.Helper()
	s.leader = "n1"
	s.values = map[string][]int64{}
	s.holders = map[string]string{}
	var listeners []net.Listener
	for _, node := range []string{"n1", "n2", "n3"} {
		listeners = append(listeners, serveHTTP(t, func(w http.ResponseWriter, r *http.Request) { s.serve(node, w, r) }))
	}
	c, err := startInProcess(t, parsePlan(t, plan), w, listeners...)
	if err != nil {
		t.Fatal(err)
	}

	test := harness.Test{Workload: w, OpTimeout: time.Minute}
	serving := []harness.Node{c.nodes[0], c.nodes[1], c.nodes[2]}
	_, _ = harness.FirstWritable(t.Context(), w, serving[1:], test.OpTimeout) // which meets the redirect
	c.TestRedirects(t.Context(), test, serving)

	client, err := c.nodes[1].Dial(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func (s *redirecting) elect(node string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leader = node
}

const (
	builtInRequests = "speaks: http"
	listTemplates   = "calls: {list.read: 'GET /lists/{key}', append: 'POST /lists/{key} {value}'}\n"
)

// sideBySide runs subtests at once, whatever the number of processors, because a trial mostly waits.
func sideBySide[T any](t *testing.T, cases map[string]T, run func(*testing.T, T)) {
	if testing.Short() {
		t.Skip("waits for the effects of writes")
	}
	var group sync.WaitGroup
	for name, c := range cases {
		group.Go(func() { t.Run(name, func(t *testing.T) { run(t, c) }) })
	}
	group.Wait()
}

func TestARedirectedWriteTakesEffectOnce(t *testing.T) {
	type example struct {
		server *redirecting
		plan   string
		want   error
		list   []int64
	}
	cases := map[string]example{}
	both := []int64{1, 2}
	for name, plan := range map[string]string{"built-in": builtInRequests, "templates": listTemplates} {
		cases[name+", 301 to the leader"] = example{&redirecting{toLeader: 301}, plan, nil, both}
		cases[name+", 302 to the leader"] = example{&redirecting{toLeader: 302}, plan, nil, both}
		cases[name+", 303 to the leader"] = example{&redirecting{toLeader: 303}, plan, containerstest.ErrAny, nil}
		cases[name+", 302 afterward"] = example{&redirecting{afterward: 302}, plan, nil, both}
		cases[name+", 303 afterward"] = example{&redirecting{afterward: 303}, plan, nil, both}
		cases[name+", 302 afterward, to n1"] = example{&redirecting{afterward: 302, host: "http://n1:8080"}, plan, nil, both}
		cases[name+", 302 afterward, elsewhere"] = example{&redirecting{afterward: 302, host: "https://shop.invalid"}, plan, nil, both}
		cases[name+", 302 in both senses"] = example{&redirecting{toLeader: 302, afterward: 302}, plan, nil, both}
		cases[name+", 302 and no visible write"] = example{&redirecting{toLeader: 302, forgets: true}, plan, containerstest.ErrAny, nil}
	}
	cases["a rule that matches 302"] = example{&redirecting{toLeader: 302}, listTemplates + "elsewhere_if: ^302", nil, both}

	sideBySide(t, cases, func(t *testing.T, c example) {
		lists := c.server.start(t, c.plan, workloads.Append()).(workloads.ListClient)
		_, err := lists.Append(t.Context(), "k1", 1)
		containerstest.Outcome(t, err, c.want)
		c.server.elect("n3")
		_, err = lists.Append(t.Context(), "k1", 2)
		containerstest.Outcome(t, err, c.want)

		if list, _, err := lists.List(t.Context(), "k1"); err != nil || !slices.Equal(list, c.list) {
			t.Errorf("the list is %v, want %v (%v)", list, c.list, err)
		}
	})
}

func TestEveryOperationFollowsARedirectToTheLeader(t *testing.T) {
	cases := map[string]harness.Workload{"queue": workloads.Queue(), "lock": workloads.Lock(), "log": workloads.Log()}
	sideBySide(t, cases, func(t *testing.T, w harness.Workload) {
		client := (&redirecting{toLeader: 302}).start(t, builtInRequests, w)
		for _, clause := range w.Contract("k1") {
			if _, err := w.Invoke(t.Context(), client, clause.Call); clause.Value == nil && !errors.Is(err, harness.ErrConditionFailed) && err != nil {
				t.Errorf("%s: %v", clause.Rule, err)
			}
		}
	})
}

func TestARedirectIsNoMoreThanItsTestHasShown(t *testing.T) {
	lists := (&redirecting{afterward: 302}).start(t, builtInRequests, workloads.Append()).(workloads.ListClient)
	_, err := lists.Append(t.Context(), "forbidden", 1)
	containerstest.Outcome(t, err, containerstest.ErrAny)

	server := &redirecting{afterward: 302}
	log := server.start(t, builtInRequests, workloads.Log()).(workloads.LogClient)
	_, err = log.AppendRecord(t.Context(), "k1", 1) // its offset is missing
	containerstest.Outcome(t, err, containerstest.ErrAny)
	if got := server.values["/logs/k1"]; len(got) != 1 {
		t.Errorf("the log is %v", got)
	}
}

func TestThePatternOfALocation(t *testing.T) {
	for _, c := range []struct{ request, location, want string }{
		{"/registers/k1?old=3", "/registers/k1?old=3", "{path}?"},
		{"/registers/k1?old=3", "/v2/registers/k1/?old=3&hops=1", "/*{path}/?hops=*"},
		{"/add", "/items/capsize-writable/17", "/items/*/*?"},
		{"/add", "/add?status=failed", "{path}?status=failed"},
		{"/?key=k1", "/login", "/login?"},
	} {
		request, _ := url.Parse(c.request)
		location, _ := url.Parse(c.location)
		if got := patternOf(location, request); got != c.want {
			t.Errorf("%s after %s has the pattern %s, want %s", c.location, c.request, got, c.want)
		}
	}
}
