package flawed

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"
)

// Primary is the name of the node that orders the writes.
const Primary = "n1"

const (
	heartbeatInterval = 50 * time.Millisecond
	peerTimeout       = 150 * time.Millisecond
	sessionTimeout    = time.Second
	// slowRestart is how long a restart takes with [SwallowsAfterRestart].
	slowRestart = 8 * time.Second
)

// role is how a node serves its clients.
type role interface {
	write(record) error
	// refresh brings the journal up to date for a read.
	refresh() error
}

// node is what the primary and the followers have in common.
type node struct {
	Machine
	flaw  Flaw
	alive context.Context
	exit  context.CancelCauseFunc

	mu      mutex
	journal journal
}

// mutex is a channel, because virtual time does not advance while a goroutine waits for a sync.Mutex.
type mutex chan struct{}

func (m mutex) lock() (unlock func()) {
	m <- struct{}{}
	return func() { <-m }
}

// Serve runs a node until ctx ends, or until its disk fails.
func Serve(ctx context.Context, m Machine, flaw Flaw) error {
	n := &node{Machine: m, flaw: flaw, mu: make(mutex, 1), journal: journal{flaw: flaw, file: m.Journal}}
	n.alive, n.exit = context.WithCancelCause(ctx)
	defer n.exit(nil)
	if err := n.journal.replay(); err != nil {
		return err
	}

	routes := http.NewServeMux()
	if m.Name == Primary {
		n.serveClients(routes, startPrimary(n, routes))
	} else {
		n.serveClients(routes, startFollower(n))
	}
	server := http.Server{Handler: routes}
	context.AfterFunc(n.alive, func() { _ = server.Close() })
	n.exit(server.Serve(m.Listener))

	if ctx.Err() == nil {
		return context.Cause(n.alive)
	}
	defer n.mu.lock()()
	return n.journal.shutDown()
}

func (n *node) serveClients(routes *http.ServeMux, as role) {
	routes.HandleFunc("POST /lists/{key}", func(w http.ResponseWriter, r *http.Request) {
		added := record{Key: r.PathValue("key")}
		if succeeded(w, json.NewDecoder(r.Body).Decode(&added.Value)) {
			succeeded(w, as.write(added))
		}
	})
	routes.HandleFunc("GET /lists/{key}", func(w http.ResponseWriter, r *http.Request) {
		if succeeded(w, as.refresh()) {
			defer n.mu.lock()()
			_ = json.NewEncoder(w).Encode(n.journal.list(r.PathValue("key"))) // the client may have given up
		}
	})
}

// StatusRejected is the status of a write that certainly had no effect.
const StatusRejected = http.StatusTooManyRequests

// succeeded responds with the error, if there is one.
func succeeded(w http.ResponseWriter, err error) bool {
	switch {
	case errors.Is(err, errRejected):
		http.Error(w, err.Error(), StatusRejected)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
	return err == nil
}

func (n *node) store(records ...record) error {
	defer n.mu.lock()()
	if err := n.alive.Err(); err != nil {
		return err
	}
	err := n.journal.add(records...)
	if err != nil && !errors.Is(err, errRejected) {
		n.exit(err)
	}
	return err
}

func (n *node) length() int {
	defer n.mu.lock()()
	return len(n.journal.records)
}

// sleep returns false if the node exits first.
func (n *node) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-n.alive.Done():
		return false
	}
}

// orIfLate returns the result of do, or that of fallback if do takes too long. In that case do continues.
func orIfLate(do, fallback func() error) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-time.After(peerTimeout):
		return fallback()
	}
}

func reject() error { return errRejected }
