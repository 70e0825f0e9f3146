package clients

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/test/bufconn"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/secret"
)

// bubble runs a subtest in fake time.
func bubble(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			t.Cleanup(func() { time.Sleep(time.Minute) }) // for handlers and attempts that outlast their operations
			test(t)
		})
	})
}

// memoryListener works in fake time, unlike a socket.
type memoryListener struct {
	*bufconn.Listener
	number int
}

func (l memoryListener) Addr() net.Addr { return &net.UnixAddr{Name: fmt.Sprint("memory", l.number)} }

// tryApplication starts an application with a node for each handler. The plan must end with its calls.
func tryApplication(t *testing.T, plan string, handlers ...http.HandlerFunc) (testCluster, error) {
	var listeners []net.Listener
	for i, handler := range handlers {
		listener := memoryListener{bufconn.Listen(1 << 16), i}
		server := &http.Server{Handler: handler}
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(func() { _ = server.Close() })
		listeners = append(listeners, listener)
	}
	return startInProcess(t, parsePlan(t, plan+"\n  home: GET /home"), harness.Workload{}, listeners...)
}

func startApplication(t *testing.T, plan string, handlers ...http.HandlerFunc) testCluster {
	t.Helper()
	c, err := tryApplication(t, plan, handlers...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// replies responds to each request with the next of its texts, and repeats the last. A text is "[DELAY] STATUS BODY" or "break". After 201,
// 202 and 3xx, the body is also the Location, and otherwise the ETag.
type replies struct {
	script
	texts []string
}

func reply(t *testing.T, texts ...string) *replies { return &replies{script{t: t}, texts} }

func (s *replies) handle(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	s.requests = append(s.requests, oneLine(fmt.Sprintln(r.Method, r.URL, string(body), r.Header.Get("Idempotency-Key"),
		r.Header.Get("If-Match"), strings.Join(r.TransferEncoding, ""))))
	first, rest, _ := strings.Cut(s.texts[0], " ")
	s.texts = s.texts[min(1, len(s.texts)-1):]
	s.mu.Unlock()

	if delay, err := time.ParseDuration(first); err == nil {
		time.Sleep(delay)
		first, rest, _ = strings.Cut(rest, " ")
	}
	var status int
	if _, err := fmt.Sscan(first, &status); err != nil {
		panic(http.ErrAbortHandler)
	}
	if status > http.StatusOK && status < http.StatusBadRequest {
		w.Header().Set("Location", rest)
	} else if status == http.StatusOK {
		w.Header().Set("ETag", `"`+rest+`"`)
	}
	w.WriteHeader(status)
	_, _ = io.WriteString(w, rest)
}

func inTime(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// wantOutcome compares an error with how the history would record it.
func wantOutcome(t *testing.T, err error, want string) {
	t.Helper()
	got := "info"
	switch {
	case err == nil:
		got = "ok"
	case errors.Is(err, harness.ErrNotApplied):
		got = "fail"
	}
	if errors.Is(err, harness.ErrRateLimited) {
		got += " limited"
	}
	if errors.Is(err, harness.ErrPending) {
		got += " pending"
	}
	if got != want {
		t.Errorf("got %s (%v), want %s", got, err, want)
	}
}

func TestTheOutcomesOfNamedCalls(t *testing.T) {
	const (
		order  = "POST /o {value}\nuntil GET {previous:header.Location} -> /{value} shipped/"
		resent = "POST /o -H 'Idempotency-Key: i{value}'"
		twice  = "POST /o i7;POST /o i7"
	)
	for _, c := range []struct{ name, template, responses, want, requests string }{
		{"a page", "GET /", "200 <p>Error rates</p>", "ok", "GET /"},
		{"another page", "GET / -> /Shop/", "200 <p>", "fail", ""},
		{"an empty list", "GET / -> .items", `200 {"items": []}`, "ok", ""},
		{"a failed read", "GET /", "500", "fail", ""},
		{"a failed write", "POST /o", "500", "info", "POST /o"},
		{"a limit", "POST /o", "429", "fail limited", ""},
		{"a limit after a read", "GET /\nPOST /o", "200;429", "fail limited", ""},
		{"a limit after a write", "POST /a\nPOST /b", "200;429", "info limited", ""},
		{"a failed read after a write", "POST /a\nGET /b", "200;500", "info", ""},

		{"a form", "POST /o a=1", "302 /o/1;200", "ok", "POST /o a=1;GET /o/1"},
		{"a limit after a form", "POST /o", "303 /o/1;429", "info limited", ""},
		{"307", "POST /o a=1", "307 /p;200", "ok", "POST /o a=1;POST /p a=1"},
		{"a missing slash", "POST /o a=1", "301 /o/;200", "ok", "POST /o a=1;POST /o/ a=1"},
		{"a published port", "GET /", "302 http://localhost:3000/a;200", "ok", "GET /;GET /a"},
		{"another site", "GET /", "302 http://other.invalid/a;200", "fail", "GET /"},
		{"a wanted redirect", "GET /s -> header.Location", "302 http://other.invalid/a", "ok", "GET /s"},
		{"a loop", "GET /", "302 /", "fail", ""},
		{"a login page", "GET /cart", "302 /login?next=/cart;200", "fail", ""},
		{"a login as the front page", "GET /", "302 /login;200", "ok", ""},

		{"finished work", order, "202 http://other.invalid/j?a=1;404;200 7 shipped", "ok", "POST /o 7;GET /j?a=1;GET /j?a=1"},
		{"work after an outage", order, "202 /j;503;200 7 shipped", "ok", ""},
		{"stalled work", order, "202 /j;200 8 shipped", "info pending", ""},
		{"stalled work and slow polls", order, "202 /j;1.5s 200 new", "info pending", ""},
		{"a poll that stays accepted", "POST /o\nuntil GET /j", "202", "info pending", ""},
		{"a poll that hangs", order, "202 /j;200 new;9s 200", "info", ""},
		{"a poll that fails", order, "202 /j;200 new;500;200 new", "info", ""},
		{"limited polls", order, "202 /j;429", "info limited", ""},

		{"no retry", resent, "200", "ok", "POST /o i7"},
		{"no retry of a limit", resent, "429", "fail limited", "POST /o i7"},
		{"no retry of a mistake", resent, "400", "info", "POST /o i7"},
		{"a retry after a timeout", resent, "9s 200;200", "ok", twice},
		{"a retry after a break", resent, "break;200", "ok", twice},
		{"the first attempt wins", resent, "1.5s 200;409", "ok", twice},
		{"in progress", resent, "503;409", "info", twice + ";" + twice},
		{"a limited retry", resent, "break;429", "info limited", ""},
		{"two writes", resent + "\n" + resent, "200", "ok", "POST /o i7;POST /o i60000001"},
	} {
		bubble(t, c.name, func(t *testing.T) {
			s := reply(t, strings.Split(c.responses, ";")...)
			client := startApplication(t, fmt.Sprintf("failed_if: ^409\ncalls:\n  it: %q", c.template), s.handle).client(0)
			wantOutcome(t, client.Request(inTime(t), "it", 7), c.want)
			if c.requests != "" {
				s.expect(strings.Split(c.requests, ";")...)
			}
		})
	}
}

func TestTheWritesOfAnApplication(t *testing.T) {
	bubble(t, "equal increments have different idempotency keys", func(t *testing.T) {
		s := reply(t, "200")
		const plan = "headers: {Idempotency-Key: '{key}-{value}'}\ncalls:\n  counter.add: POST /{key} {value}\n  read: GET /{key}"
		c := startApplication(t, plan, s.handle).client(0)
		_, _ = c.Increment(inTime(t), "k", 1)
		_, _ = c.Increment(inTime(t), "k", 1)
		_, _, _ = c.Counter(inTime(t), "k")
		s.expect("POST /k 1 k-60000001", "POST /k 1 k-60000002", "GET /k")
	})

	bubble(t, "a pattern is matched against the page that follows a form", func(t *testing.T) {
		s := reply(t, "302 /done", "200 Saved", "302 /done", "200 Sorry")
		c := startApplication(t, "calls:\n  read: GET /{key}\n  write: POST /{key} v={value} -> /Saved/", s.handle).client(0)
		for _, want := range []string{"ok", "info"} {
			_, err := c.Write(inTime(t), "k", 7)
			wantOutcome(t, err, want)
		}
		s.expect("POST /k v=7", "GET /done", "POST /k v=7", "GET /done")
	})

	bubble(t, "an ETag makes a compare-and-set", func(t *testing.T) {
		s := reply(t, "200 1", "200", "200 2", "412")
		c := startApplication(t, `mismatch_if: ^412
calls:
  read: GET /{key}
  write: PUT /{key} {value}
  cas: "PUT /{key} {new} -H 'If-Match: {read:header.etag}'"`, s.handle).client(0)
		_, err := c.CompareAndSet(inTime(t), "k", 1, 2)
		wantOutcome(t, err, "ok")
		if _, err := c.CompareAndSet(inTime(t), "k", 2, 3); !errors.Is(err, harness.ErrAborted) {
			t.Errorf("got %v", err)
		}
		s.expect("GET /k", `PUT /k 2 "1"`, "GET /k", `PUT /k 3 "2"`)
	})

	for write, want := range map[string]int{"PUT /{key} {value}": 1, "PUT /{key} {value}\nuntil GET /{key} -> /7/": 0} {
		bubble(t, "202 is reported once, unless the write waits", func(t *testing.T) {
			c := startApplication(t, fmt.Sprintf("calls:\n  read: GET /{key}\n  write: %q", write), reply(t, "202 7").handle).client(0)
			events := 0
			c.requester.event = func(harness.Event) { events++ }
			for range 2 {
				_, err := c.Write(inTime(t), "k", 7)
				wantOutcome(t, err, "ok")
			}
			if events != want {
				t.Errorf("%s: got %d events", write, events)
			}
		})
	}
}

func TestADatastoresRateLimitStaysIndeterminate(t *testing.T) {
	s := newScript(t, map[string]string{"* PUT /k": "429"})
	_, err := mustStartInProcess(t, followerPlan, s.listeners(1)...).client(0).Write(t.Context(), "k", 1)
	wantOutcome(t, err, "info")
}

func TestReadsUseTheIDOfTheirWrite(t *testing.T) {
	for _, placeholder := range []string{"{id}", "{key}"} {
		bubble(t, placeholder, func(t *testing.T) {
			s := reply(t, `200 {"id": 0}`, "500", "200 7", "200 7", "500", "404")
			cluster := startApplication(t, "calls:\n  write: POST /p {value} -> .id\n  read: GET /p/"+placeholder, s.handle)
			_, _ = cluster.client(0).Write(inTime(t), "a", 7)
			_, _ = cluster.client(0).Write(inTime(t), "b", 8)
			read := func(key, outcome string, wantFound bool) {
				t.Helper()
				_, found, _, err := cluster.client(0).Read(inTime(t), key)
				wantOutcome(t, err, outcome)
				if found != wantFound {
					t.Errorf("%s: found is %t", key, found)
				}
			}

			read("a", "ok", true)
			read("b", "ok", false)
			read("b", "fail", false) // a key without an ID does not hide an outage
			read("a", "ok", false)
			s.expect("POST /p 7", "POST /p 8", "GET /p/0", "GET /p/0", "GET /p/0", "GET /p/0")
		})
	}
}

func TestTheSetupOfAKey(t *testing.T) {
	const plan = "formed: |\n  GET /me\n  POST /rooms {key}\ncalls:\n  read: GET /{formed:.id}\n  write: PUT /{formed:.id} {value}"
	const admin = `200 {"id": 1}`
	write := func(c testCluster, want string) {
		_, err := c.client(0).Write(inTime(c.t), "k", 7)
		wantOutcome(c.t, err, want)
	}

	bubble(t, "the first ID counts", func(t *testing.T) {
		s := reply(t, admin, `2s 200 {"id": "room-late"}`, `200 {"id": "room-early"}`, "200")
		c := startApplication(t, plan, s.handle, s.handle)
		var group sync.WaitGroup
		for node := range 2 {
			group.Go(func() {
				_, err := c.client(node).Write(inTime(t), "k", 7)
				wantOutcome(t, err, "ok")
			})
		}
		group.Wait()
		s.expect("GET /me", "POST /rooms k", "POST /rooms k", "PUT /room-early 7", "PUT /room-early 7")
		if got := secret.New().Redact("room-early"); got != "room-early" {
			t.Errorf("a log would have %s", got)
		}
	})
	bubble(t, "a slow setup outlasts its operation", func(t *testing.T) {
		s := reply(t, admin, `7s 200 {"id": 2}`, "200")
		c := startApplication(t, plan, s.handle)
		write(c, "fail")
		write(c, "ok")
		s.expect("GET /me", "POST /rooms k", "PUT /2 7")
	})
	for _, refusal := range []string{"400 already exists", "422 taken"} {
		bubble(t, "a lost ID is not taken from another response", func(t *testing.T) {
			s := reply(t, admin, "break", refusal, `200 {"id": 3}`, "200")
			c := startApplication(t, plan, s.handle)
			write(c, "fail")
			write(c, "ok")
			s.expect("GET /me", "POST /rooms k", "POST /rooms k", "POST /rooms kr1", "PUT /3 7")
		})
	}
	bubble(t, "keys do not share an object", func(t *testing.T) {
		write(startApplication(t, plan, reply(t, admin, "200").handle), "fail")
	})
	bubble(t, "a rate limit", func(t *testing.T) {
		write(startApplication(t, plan, reply(t, admin, "429").handle), "fail limited")
	})
}

func TestTheSetupOfAnApplication(t *testing.T) {
	bubble(t, "a slow request is sent once", func(t *testing.T) {
		s := reply(t, "12s 200", "400 taken")
		startApplication(t, "formed: POST /users\ncalls:", s.handle)
		s.expect("POST /users")
	})
	late := append(slices.Repeat([]string{"404 no route"}, 40), "200")
	bubble(t, "a persistent rejection ends it", func(t *testing.T) {
		_, err := tryApplication(t, "formed: POST /users\ncalls:", reply(t, late...).handle)
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "no route") {
			t.Errorf("got %v", err)
		}
	})
	bubble(t, "until outlasts it", func(t *testing.T) {
		startApplication(t, "formed: until POST /users\ncalls:", reply(t, late...).handle)
	})
}

// site keeps one session in memory. Like some frameworks, it sets its cookie in every response, and has its login form at /.
type site struct {
	session               atomic.Value
	logins, seeds, orders atomic.Int32
}

func (s *site) handle(w http.ResponseWriter, r *http.Request) {
	var id string
	if c, err := r.Cookie("sid"); err == nil {
		id = c.Value
	} else {
		id = rand.Text()
	}
	http.SetCookie(w, &http.Cookie{Name: "sid", Value: id, Path: "/", Domain: "shop.test", Secure: true})

	switch {
	case r.URL.Path == "/" && s.session.Load() != id:
		fmt.Fprintf(w, `<html><input type="password"><input name="csrf" value="&#43;%.8s">`, id)
	case r.URL.Path == "/login" && r.FormValue("csrf") == "+"+id[:8]:
		time.Sleep(time.Second)
		s.logins.Add(1)
		s.session.Store(id)
		http.Redirect(w, r, "http://localhost:3000/home", http.StatusFound)
	case s.session.Load() != id:
		http.Redirect(w, r, "/", http.StatusFound)
	case r.URL.Path == "/seeds":
		s.seeds.Add(1)
	case r.URL.Path == "/orders":
		s.orders.Add(1)
		http.Redirect(w, r, "/", http.StatusSeeOther)
	case r.URL.Path == "/debug":
		http.Error(w, id, http.StatusInternalServerError)
	}
}

func TestSessions(t *testing.T) {
	const plan = `formed: |
  GET /
  POST /login password=a&csrf={formed:/csrf" value="(.+?)"/}
  POST /seeds
calls:
  login: |
    GET /
    POST /login password=a&csrf={previous:/csrf" value="(.+?)"/} -> /^$/
  debug: GET /debug
  order: POST /orders`
	bubble(t, "a lost session is renewed once", func(t *testing.T) {
		var first, second site
		c := startApplication(t, plan, first.handle, second.handle)
		old := c.client(0)
		wantOutcome(t, old.Request(inTime(t), "order", 1), "ok")

		first.session.Store("")
		var group sync.WaitGroup
		for node := range 2 {
			wantOutcome(t, c.client(node).Request(inTime(t), "order", 1), "info")
			for range 5 {
				group.Go(func() { wantOutcome(t, c.client(node).Request(inTime(t), "order", 1), "ok") })
			}
		}
		group.Wait()
		wantOutcome(t, old.Request(inTime(t), "order", 1), "ok")

		got := fmt.Sprint(first.logins.Load(), first.seeds.Load(), first.orders.Load(), second.logins.Load(), second.seeds.Load(), second.orders.Load())
		if got != "2 1 7 1 0 5" {
			t.Errorf("the nodes' logins, seeds and orders are %s", got)
		}
		if got := secret.New().Redact(first.session.Load().(string)); got != "{cookie:sid}" {
			t.Errorf("a log would have %s", got)
		}
	})

	bubble(t, "a call can log in", func(t *testing.T) {
		client := startApplication(t, plan, new(site).handle).client(0)
		for _, name := range []string{"login", "login", "order"} {
			wantOutcome(t, client.Request(inTime(t), name, 1), "ok")
		}
		if err := client.Request(inTime(t), "debug", 1); !strings.HasSuffix(fmt.Sprint(err), ": {cookie:sid}") {
			t.Errorf("got %v", err)
		}
	})

	bubble(t, "a key can log in", func(t *testing.T) {
		s := new(site)
		client := startApplication(t, `formed: |
  GET /?user={key}
  POST /login user={key}&csrf={formed:/csrf" value="(.+?)"/}
calls:`, s.handle).client(0)
		wantOutcome(t, client.Request(inTime(t), "home", 1), "ok")
		s.session.Store("")
		wantOutcome(t, client.Request(inTime(t), "home", 1), "fail")
		wantOutcome(t, client.Request(inTime(t), "home", 1), "ok")
	})
}

func TestARequestThatCannotSucceedIsRefused(t *testing.T) {
	for responses, want := range map[string]string{"404 no route": "404 Not Found: no route", "404;503;200": "", "429": "", "9s 200": ""} {
		bubble(t, responses, func(t *testing.T) {
			s := reply(t, strings.Split(responses, ";")...)
			c := startApplication(t, "calls:\n  order: POST /ordres {value}", s.handle)
			err := c.TestRequests(t.Context(), harness.Test{OpTimeout: time.Second}, []harness.Node{c.nodes[0]})
			if (err != nil) != (want != "") || err != nil && (!strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "POST /ordres")) {
				t.Errorf("got %v", err)
			}

			s.mu.Lock()
			defer s.mu.Unlock()
			for i, request := range s.requests {
				if request != "GET /home" && slices.Contains(s.requests[:i], request) {
					t.Errorf("%s was sent twice", request)
				}
			}
		})
	}
}

func TestTheStartOfAnApplicationWritesNothing(t *testing.T) {
	bubble(t, "two replicas", func(t *testing.T) {
		s := reply(t, "500", "200")
		c := startApplication(t, "calls:\n  order: POST /orders", s.handle, s.handle)
		spec := c.Spec(Cluster{})
		wantOutcome(t, spec.Ready(inTime(t), c.nodes[0]), "info")
		wantOutcome(t, spec.Ready(inTime(t), c.nodes[0]), "ok")
		wantOutcome(t, c.CheckCluster(inTime(t), c.nodes[0].Cluster(), spec, func(string) { t.Error("the replicas were tested") }), "ok")
		s.expect("GET /home", "GET /home")
	})
}
