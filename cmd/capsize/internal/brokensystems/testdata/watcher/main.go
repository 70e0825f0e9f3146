// Watcher is a register store that serves stale reads after one start in three. Like a server that watches its configuration, it makes
// a system call that the simulator does not support.
package main

import (
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"sync"
	"syscall"
)

type store struct {
	isStale bool

	mu               sync.Mutex
	values, previous map[string]string
}

func main() {
	_, _ = syscall.InotifyInit1(0)

	s := &store{isStale: rand.IntN(3) == 0, values: map[string]string{}, previous: map[string]string{}}
	http.HandleFunc("GET /registers/{key}", s.read)
	http.HandleFunc("PUT /registers/{key}", s.write)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func (s *store) read(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.PathValue("key")
	switch value, exists := s.values[key]; {
	case !exists:
		w.WriteHeader(http.StatusNotFound)
	case s.isStale && s.previous[key] != "" && rand.IntN(5) == 0:
		fmt.Fprint(w, s.previous[key])
	default:
		fmt.Fprint(w, value)
	}
}

func (s *store) write(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	key := r.PathValue("key")
	if query := r.URL.Query(); query.Has("old") && query.Get("old") != s.values[key] {
		w.WriteHeader(http.StatusConflict)
		return
	}
	s.previous[key] = s.values[key]
	s.values[key] = string(body)
}
