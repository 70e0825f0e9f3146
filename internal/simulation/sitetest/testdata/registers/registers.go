// Package registers is the part that the test servers share: registers in memory, served over HTTP. Each server adds its own handler
// for writes, which contains its bug.
package registers

import (
	"io"
	"net/http"
	"sync"
)

// Store holds the registers. Its mutex guards Values.
type Store struct {
	sync.Mutex
	Values map[string]string
}

// ListenAndServe serves reads itself, and passes writes to a handler.
func (s *Store) ListenAndServe(write http.HandlerFunc) error {
	http.HandleFunc("GET /registers/{key}", s.read)
	http.HandleFunc("PUT /registers/{key}", write)
	return http.ListenAndServe(":8080", nil)
}

func (s *Store) read(w http.ResponseWriter, r *http.Request) {
	s.Lock()
	value, found := s.Values[r.PathValue("key")]
	s.Unlock()

	if !found {
		http.NotFound(w, r)
		return
	}
	_, _ = io.WriteString(w, value)
}

// Write is a request to change a register.
type Write struct {
	Key   string
	Value string
	Old   string // the value that a compare-and-set expects; "" for a plain write
}

// ParseWrite returns false if it cannot read the request, and has then responded with an error.
func ParseWrite(w http.ResponseWriter, r *http.Request) (Write, bool) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return Write{}, false
	}
	return Write{Key: r.PathValue("key"), Value: string(body), Old: r.URL.Query().Get("old")}, true
}

// Conflicts reports whether a write expects another value than the register has. The caller holds the lock.
func (s *Store) Conflicts(w Write) bool { return w.Old != "" && s.Values[w.Key] != w.Old }
