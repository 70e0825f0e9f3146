// Package quorum is an example of a service that is tested in deterministic simulation. It is a small replicated store of sets that
// uses net/http. It has a bug that its test finds, and an option that fixes the bug.
package quorum

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness"
)

// Store is a node. The clients ask for /sets/KEY, which any node serves by asking /local/KEY of all nodes. GET reads a
// set, and POST adds the elements in the body to it.
type Store struct {
	Nodes  []string // the addresses of all nodes, with this one
	Client http.Client
	// WriteBack makes a read add the elements that it found to a majority, until this has no others. Without it, a read may
	// return an element that only one node has, and the next read misses it.
	WriteBack bool

	mu   sync.Mutex
	sets map[string][]int64
	log  Log
}

// Log is a file that the store appends to.
type Log interface {
	io.ReadWriter
	Sync() error
}

// change is a line of the log.
type change struct {
	Key      string
	Elements []int64
}

// Open reads what an earlier process has stored, and stores what is added from now on.
func (s *Store) Open(log Log) error {
	s.sets = map[string][]int64{}
	lines := json.NewDecoder(log)
	for {
		var c change
		if err := lines.Decode(&c); errors.Is(err, io.EOF) {
			s.log = log
			return nil
		} else if err != nil {
			return err
		}
		s.sets[c.Key] = union(s.sets[c.Key], c.Elements)
	}
}

// ServeHTTP serves clients and other nodes.
func (s *Store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var elements []int64
	if r.Method == http.MethodPost {
		if err := json.NewDecoder(r.Body).Decode(&elements); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
	}
	if key, own := strings.CutPrefix(r.URL.Path, "/local/"); own {
		set, err := s.add(key, elements)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode(set)
		return
	}
	path := strings.Replace(r.URL.Path, "sets", "local", 1)
	set, err := s.askMajority(r.Context(), r.Method, path, elements)
	for seen := -1; err == nil && r.Method == http.MethodGet && s.WriteBack && len(set) > seen; {
		seen = len(set)
		set, err = s.askMajority(r.Context(), http.MethodPost, path, set)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(set)
}

// add adds elements to the set on this node, and returns the set when it is on disk.
func (s *Store) add(key string, elements []int64) ([]int64, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if all := union(s.sets[key], elements); len(all) > len(s.sets[key]) {
		if err := errors.Join(json.NewEncoder(s.log).Encode(change{key, elements}), s.log.Sync()); err != nil {
			return nil, err
		}
		s.sets[key] = all
	}
	return s.sets[key], nil
}

// askMajority returns what the first answers of a majority have in total.
func (s *Store) askMajority(ctx context.Context, method, path string, elements []int64) (all []int64, err error) {
	answers := make(chan []int64, len(s.Nodes))
	for _, node := range s.Nodes {
		go func() {
			set, err := Ask(ctx, &s.Client, method, "http://"+node+path, elements)
			if err == nil {
				answers <- set
			}
		}()
	}
	for range len(s.Nodes)/2 + 1 {
		select {
		case set := <-answers:
			all = union(all, set)
		case <-ctx.Done():
			return nil, errors.New("no response from a majority of the nodes")
		}
	}
	return all, nil
}

func union(a, b []int64) []int64 {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// Ask makes one request, and returns the set in the answer.
func Ask(ctx context.Context, c *http.Client, method, url string, elements []int64) (set []int64, err error) {
	body, err := json.Marshal(elements)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	response, err := c.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if json.Unmarshal(text, &set) != nil {
		return nil, fmt.Errorf("%w: expected a set, but got %q", harness.ErrMalformed, text)
	}
	return set, nil
}
