package lww

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/parse"
	"github.com/capsize-dev/capsize/targets/local"
)

// version is a value with the time at which it was written. Of two versions, the later one wins.
type version struct {
	Value int64
	Time  int64 // in nanoseconds
	Node  string
}

func (v version) newerThan(w version) bool {
	return v.Time > w.Time || v.Time == w.Time && v.Node > w.Node
}

// node answers every request from its own values, and sends what was written to the other nodes later.
//
// A set is a value for each element, and a counter one for each process that has added to it, so that no write
// overwrites another one. Their keys are "k3/..." for the object k3.
type node struct {
	membership local.Membership
	process    string // this process; a node that starts again is another one
	now        func() time.Time
	once       bool // the planted bug
	client     http.Client

	lock   sync.Mutex
	values map[string]version
	parts  map[string][]string // by object: the keys of its parts
	log    []string            // the keys in the order in which they changed
	latest int64               // the newest time of any version
	disk   *json.Encoder       // of a file with every version that this node ever had
}

// machine is what a node runs on: a process, or a simulated one.
type machine struct {
	open   func() (io.ReadWriteCloser, error) // the file of the versions, which is read from its beginning and appended to
	listen func(network, address string) (net.Listener, error)
	dial   func(ctx context.Context, network, address string) (net.Conn, error)
	now    func() time.Time
	once   bool // see node

	syncInterval time.Duration
}

// sendOnce is the argument of the planted bug.
const sendOnce = "-send-once"

// Serve runs one node until ctx ends. It is a [local.Service].
func Serve(ctx context.Context, args []string, ready func(address string)) error {
	var member local.Membership
	flags := flag.NewFlagSet(Service, flag.ContinueOnError)
	member.Flags(flags)
	once := flags.Bool(sendOnce[1:], false, "planted bug: replicate each value only once, even if delivery fails")
	syncInterval := flags.Duration(syncSetting.Name, defaultSyncInterval, syncSetting.Doc)
	if err := errors.Join(flags.Parse(args), member.Validate()); err != nil {
		return err
	}
	open := func() (io.ReadWriteCloser, error) {
		return os.OpenFile(filepath.Join(member.Data, "versions"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	}
	return serve(ctx, member, machine{open, net.Listen, (&net.Dialer{}).DialContext, time.Now, *once, *syncInterval}, ready)
}

func serve(ctx context.Context, member local.Membership, m machine, ready func(address string)) error {
	transport := &http.Transport{DialContext: m.dial}
	defer transport.CloseIdleConnections()
	n := &node{
		membership: member, process: fmt.Sprintf("%s-%d", member.Node, time.Now().UnixNano()), once: m.once, now: m.now,
		values: map[string]version{}, parts: map[string][]string{},
		client: http.Client{Transport: transport, Timeout: time.Second},
	}
	file, err := m.open()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	n.load(file)
	listener, err := m.listen("tcp", member.Listen)
	if err != nil {
		return err
	}
	routes := http.NewServeMux() // the paths have the cluster, so that no other one is served
	routes.HandleFunc("POST /"+n.membership.Cluster+"/call", n.call)
	routes.HandleFunc("POST /"+n.membership.Cluster+"/merge", n.merge)
	server := http.Server{Handler: routes}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	for _, address := range n.membership.Peers {
		go n.replicate(ctx, address, m.syncInterval)
	}
	ready(listener.Addr().String())
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// load reads the versions that an earlier process of this node has written.
func (n *node) load(file io.ReadWriter) {
	var e entry
	for decoder := json.NewDecoder(file); decoder.Decode(&e) == nil; {
		n.set(e.Key, e.Version)
	}
	n.disk = json.NewEncoder(file)
}

// entry is a line of the file.
type entry struct {
	Key     string
	Version version
}

// keep stores a version, or breaks the connection with a panic, so that nothing is acknowledged. The caller holds the
// lock.
func (n *node) keep(key string, v version) {
	if err := n.disk.Encode(entry{key, v}); err != nil {
		panic(fmt.Errorf("cannot write the value to disk: %w", err))
	}
	n.set(key, v)
}

func (n *node) set(key string, v version) {
	_, known := n.values[key]
	if object, _, isPart := strings.Cut(key, "/"); isPart && !known {
		n.parts[object] = append(n.parts[object], key)
	}
	n.values[key], n.log, n.latest = v, append(n.log, key), max(n.latest, v.Time)
}

// request is a read, unless Write or Add is set, and a compare-and-set if Old is set as well.
type request struct {
	Key   string
	Write *int64
	Old   *int64
	Add   *int64 // to the part of this process
}

// answer has what was there before the call.
type answer struct {
	Value *int64
	Parts []int64 // the values of all parts of the key
	Met   bool    // whether Old was the value
}

func (n *node) call(w http.ResponseWriter, r *http.Request) {
	var q request
	if err := json.NewDecoder(r.Body).Decode(&q); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	_ = json.NewEncoder(w).Encode(n.apply(q)) // the client sees a broken connection
}

func (n *node) apply(q request) answer {
	n.lock.Lock()
	defer n.lock.Unlock()
	if q.Add != nil {
		q.Key += "/" + n.process
	}
	a := answer{Met: true}
	now, found := n.values[q.Key]
	if found {
		a.Value = &now.Value
	}
	for _, part := range n.parts[q.Key] {
		a.Parts = append(a.Parts, n.values[part].Value)
	}
	if q.Add != nil {
		q.Write = new(now.Value + *q.Add)
	}
	if q.Old != nil {
		a.Met = found && now.Value == *q.Old
	}
	if q.Write != nil && a.Met {
		n.keep(q.Key, version{*q.Write, max(n.latest+1, n.now().UnixNano()), n.membership.Node})
	}
	return a
}

// merge takes over the values of another node that are newer, and tells it the name of this process.
func (n *node) merge(w http.ResponseWriter, r *http.Request) {
	var theirs map[string]version
	if err := json.NewDecoder(r.Body).Decode(&theirs); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	n.lock.Lock()
	defer n.lock.Unlock()
	for key, v := range theirs {
		if v.newerThan(n.values[key]) {
			n.keep(key, v)
		}
	}
	_ = json.NewEncoder(w).Encode(n.process)
}

// replicate sends to one other node what has changed, and now and then an empty message. A node that has started again
// gets everything: it may have lost its disk.
func (n *node) replicate(ctx context.Context, address string, interval time.Duration) {
	sent, to := 0, "" // how much of the log, and to which process
	for round := 0; ; round++ {
		select {
		case <-ctx.Done():
			return
		case <-time.After(interval):
		}
		changed := map[string]version{}
		n.lock.Lock()
		for _, key := range n.log[sent:] {
			changed[key] = n.values[key]
		}
		end := len(n.log)
		n.lock.Unlock()
		if len(changed) == 0 && round%10 > 0 {
			continue
		}
		process, err := n.send(ctx, address, changed)
		if err == nil || n.once {
			sent = end
		}
		if err == nil && process != to {
			if to != "" {
				sent = 0
			}
			to = process
		}
	}
}

// send returns the name of the process that has merged the values.
func (n *node) send(ctx context.Context, address string, values map[string]version) (process string, err error) {
	err = post(ctx, &n.client, "http://"+address+"/"+n.membership.Cluster+"/merge", values, &process)
	return process, err
}

// post sends a request and decodes the answer.
func post(ctx context.Context, client *http.Client, url string, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return err
	}
	reply, err := client.Do(r)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(reply.Body, 200))
		return fmt.Errorf("%s: %s", reply.Status, text)
	}
	text, err := io.ReadAll(reply.Body)
	if err != nil {
		return err
	}
	return parse.JSON(text, out)
}
