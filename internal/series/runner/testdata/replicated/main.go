// Command replicated is a correct server for every workload of "--speaks http".
//
//	replicated [-omit STEP] NAME NODE,NODE,...
//
// The first node is the primary, and the others forward their requests to it. It acknowledges a write once every node has the new state on
// its disk, and after a restart it adopts the newest state that any node has. So no write is lost while one disk is intact. There is no
// failover: writes are unavailable while any node is.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/testing/objects"
)

const (
	port           = ":8080"
	repairInterval = 200 * time.Millisecond
	peerTimeout    = time.Second
)

func main() {
	flag.Parse()
	name, nodes := flag.Arg(0), strings.Split(flag.Arg(1), ",")
	serveReplica()
	http.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, nodes[0]) })
	if name == nodes[0] {
		p := &primary{nodes: nodes}
		go p.keepRepairing()
		http.Handle("/", p)
	} else {
		http.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: nodes[0] + port}))
	}
	log.Fatal(http.ListenAndServe(port, nil))
}

// primary serializes all operations.
type primary struct {
	nodes []string

	mu        sync.Mutex
	committed []byte            // the state that every node has stored; nil until the first recovery
	sessions  map[string]string // by node; nil after a failure, when the nodes may have different states
}

func (p *primary) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	request := objects.Request{Method: r.Method, Path: r.URL.Path, Query: r.URL.Query(), Body: string(body)}
	isRead := r.Method == http.MethodGet
	if p.committed == nil || p.sessions == nil && !isRead {
		http.Error(w, "not every node is available", http.StatusLocked)
		return
	}
	s := decode(p.committed)
	result, status := s.Apply(request)
	if !isRead && status == http.StatusOK {
		if err := p.commit(encode(s)); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	w.WriteHeader(status)
	if result != nil {
		_ = json.NewEncoder(w).Encode(result)
	}
}

// commit stores a state on every node.
func (p *primary) commit(state []byte) error {
	_, err := p.callAll(http.MethodPut, p.sessions, state)
	if err != nil {
		p.sessions = nil
		return err
	}
	p.committed = state
	return nil
}

// keepRepairing recovers from failures, and restores the state of a node that has restarted.
func (p *primary) keepRepairing() {
	for ; ; time.Sleep(repairInterval) {
		p.mu.Lock()
		sessions := p.sessions
		p.mu.Unlock()
		if _, err := p.callAll(http.MethodHead, sessions, nil); err != nil || sessions == nil {
			p.recover()
		}
	}
}

// recover opens a session with every node, and commits the newest of their states.
func (p *primary) recover() {
	p.mu.Lock()
	p.sessions = nil // so no write happens while the nodes are asked
	newest := decode(p.committed)
	p.mu.Unlock()

	responses, err := p.callAll(http.MethodPost, nil, nil)
	if err != nil {
		return
	}
	sessions := map[string]string{}
	for i, response := range responses {
		session, stored, _ := bytes.Cut(response, []byte(" "))
		sessions[p.nodes[i]] = string(session)
		if s := decode(stored); s.Version > newest.Version {
			newest = s
		}
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.sessions = sessions
	_ = p.commit(encode(newest)) // the next repair tries again
}

// callAll sends a request to the replica of every node, and returns their responses.
func (p *primary) callAll(method string, sessions map[string]string, body []byte) ([][]byte, error) {
	responses := make([][]byte, len(p.nodes))
	errs := make([]error, len(p.nodes))
	var calls sync.WaitGroup
	for i, node := range p.nodes {
		calls.Go(func() {
			responses[i], errs[i] = call(method, "http://"+node+port+"/replica?session="+sessions[node], body)
		})
	}
	calls.Wait()
	return responses, errors.Join(errs...)
}

func call(method, address string, body []byte) ([]byte, error) {
	request, err := http.NewRequest(method, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := (&http.Client{Timeout: peerTimeout}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", address, response.Status)
	}
	return io.ReadAll(response.Body)
}
