package quirks

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/internal/testing/objects"
)

const (
	primary = "n1"
	port    = ":8080"
	// forwardedHeader marks a request that another node has sent.
	forwardedHeader = "Forwarded"
)

// server is one node.
type server struct {
	way       way
	node      string
	delay     time.Duration // how long a slow way takes to recover
	started   time.Time
	restarted bool
	requests  atomic.Int64
	store     *store // nil except on the primary
}

// call is a request that a node is serving.
type call struct {
	objects.Request
	*server
	out       http.ResponseWriter
	forwarded bool
	number    int64 // counts the node's requests
}

// Serve runs a node. Its arguments are the name of a way, the name of the node, and the time that a slow way takes to recover.
func Serve(args []string) (err error) {
	if args[0] == workerCommand {
		return work(args[1])
	}
	at := slices.IndexFunc(ways, func(w way) bool { return w.name == args[0] })
	if at < 0 {
		return fmt.Errorf("unknown way %q", args[0])
	}
	s := &server{way: ways[at], node: args[1], started: time.Now()}
	if s.delay, err = time.ParseDuration(args[2]); err != nil {
		return err
	}
	if s.restarted, err = markStarted(); err != nil {
		return err
	}
	if s.node == primary {
		if s.store, err = openStore(cmp.Or(s.way.unsyncedIn, "."), s.way.unsyncedIn == ""); err != nil {
			return err
		}
	}

	if s.way.start != nil {
		s.way.start(s)
	}
	return http.ListenAndServe(port, s)
}

// markStarted reports whether the node has run before.
func markStarted() (bool, error) {
	marker, err := os.OpenFile("started", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, os.ErrExist) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	return false, errors.Join(marker.Sync(), marker.Close(), syncDirectory("."))
}

// isRecovering reports whether a slow way is not back to normal yet.
func (s *server) isRecovering() bool { return s.restarted && time.Since(s.started) < s.delay }

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || r.URL.Path == "/leader" || r.URL.Path == "/" {
		http.NotFound(w, r)
		return
	}
	c := &call{
		Request: objects.Request{Method: r.Method, Path: r.URL.Path, Query: r.URL.Query(), Body: string(body)},
		server:  s, out: w, forwarded: r.Header.Get(forwardedHeader) != "", number: s.requests.Add(1),
	}
	if s.way.intercept == nil || !s.way.intercept(c) {
		c.serve()
	}
}

// serve responds as a correct node does.
func (c *call) serve() {
	if c.store == nil {
		c.forward()
		return
	}
	result, status := c.store.perform(c.Request)
	c.out.WriteHeader(status)
	if result != nil {
		_ = json.NewEncoder(c.out).Encode(result) // the client may have given up
	}
}

func (c *call) urlOn(node string) string {
	return "http://" + node + port + c.Path + "?" + c.Query.Encode()
}

// forwarder opens a connection for each request, so that net/http never sends one twice.
var forwarder = http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}

func (c *call) forward() {
	request, err := http.NewRequest(c.Method, c.urlOn(primary), strings.NewReader(c.Body))
	if err != nil {
		panic(err)
	}
	request.Header.Set(forwardedHeader, "by="+c.node)
	response, err := forwarder.Do(request)
	if err != nil {
		http.Error(c.out, err.Error(), http.StatusBadGateway)
		return
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		http.Error(c.out, err.Error(), http.StatusBadGateway)
		return
	}
	c.out.WriteHeader(response.StatusCode)
	_, _ = c.out.Write(body) // the client may have given up
}

// The methods below end a call in another way. They return true, for [way].intercept.

func (c *call) refuse(status int, text string) bool {
	http.Error(c.out, text, status)
	return true
}

func (c *call) redirect(status int, location string) bool {
	c.out.Header().Set("Location", location)
	c.out.WriteHeader(status)
	return true
}

func (c *call) hang() bool {
	time.Sleep(time.Hour)
	return true
}

func (c *call) hangUp() bool { panic(http.ErrAbortHandler) }
