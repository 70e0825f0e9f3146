// Command relay is the key-value store of docs/tutorial.md, and has one bug. The primary, n1, keeps each value in a file. The other nodes
// relay requests to the primary. The argument is the node's name.
package main

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"sync"
	"time"
)

const primary = "n1"

var (
	disk   sync.Mutex
	cache  sync.Map // the last value that this node has read for each key
	client = http.Client{Timeout: 100 * time.Millisecond}
)

func main() {
	slog.SetDefault(slog.New(slog.NewTextHandler(os.Stderr, nil)))
	if len(os.Args) < 2 || os.Args[1] == primary {
		http.HandleFunc("GET /{key}", read)
		http.HandleFunc("PUT /{key}", write)
	} else {
		http.HandleFunc("/{key}", relay)
	}
	panic(http.ListenAndServe(":8080", nil))
}

func fileOf(r *http.Request) string { return "key-" + url.PathEscape(r.PathValue("key")) }

func read(w http.ResponseWriter, r *http.Request) {
	value, err := os.ReadFile(fileOf(r))
	switch {
	case errors.Is(err, os.ErrNotExist):
		http.NotFound(w, r)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		_, _ = w.Write(value)
	}
}

// write replaces a value atomically. It does not call fsync, so a value survives a crash of the process, but not a power loss.
func write(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	disk.Lock()
	defer disk.Unlock()
	if err == nil {
		err = os.WriteFile("next", value, 0o600)
	}
	if err == nil {
		err = os.Rename("next", fileOf(r))
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func relay(w http.ResponseWriter, r *http.Request) {
	key := r.PathValue("key")
	status, body, err := forward(r)
	if err != nil {
		if value, found := cache.Load(key); found && r.Method == http.MethodGet {
			slog.Warn("n1 is unreachable; serving from the cache", "key", key)
			_, _ = w.Write(value.([]byte))
			return
		}
		http.Error(w, "the primary is unreachable", http.StatusGatewayTimeout)
		return
	}

	if r.Method == http.MethodGet && status == http.StatusOK {
		cache.Store(key, body)
	}
	w.WriteHeader(status)
	_, _ = w.Write(body)
}

// forward sends a request to the primary, and returns the response.
func forward(r *http.Request) (status int, body []byte, err error) {
	request, err := http.NewRequestWithContext(r.Context(), r.Method, "http://"+primary+":8080"+r.URL.EscapedPath(), r.Body)
	if err != nil {
		return 0, nil, err
	}
	request.ContentLength = r.ContentLength
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = response.Body.Close() }()

	body, err = io.ReadAll(response.Body)
	return response.StatusCode, body, err
}
