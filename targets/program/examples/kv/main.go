// Command kv is a key-value store with a common bug. It replicates each write to a majority, but each node serves reads and evaluates
// compare-and-set conditions from its local copy. Its argument is a comma-separated list of the other nodes' addresses. A single node
// is linearizable until it is killed.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

var (
	values sync.Map
	peers  = strings.Fields(strings.ReplaceAll(strings.Join(os.Args[1:], ","), ",", " "))
	client = http.Client{Timeout: time.Second}
)

func main() {
	http.HandleFunc("GET /registers/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, found := values.Load(r.PathValue("key")); found {
			_, _ = fmt.Fprint(w, value)
		} else {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("PUT /registers/{key}", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		key, value, old := r.PathValue("key"), string(body), r.URL.Query().Get("old")
		if old == "" {
			values.Store(key, value)
		} else if !values.CompareAndSwap(key, old, value) {
			http.Error(w, "the register has a different value", http.StatusConflict)
			return
		}
		if !replicate(key, value) {
			http.Error(w, "no majority", http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("POST /copies/{key}/{value}", func(_ http.ResponseWriter, r *http.Request) {
		values.Store(r.PathValue("key"), r.PathValue("value"))
	})
	panic(http.ListenAndServe(":8080", nil))
}

// replicate reports whether a majority of the nodes has the value.
func replicate(key, value string) bool {
	copied := make(chan bool, len(peers))
	for _, peer := range peers {
		go func() {
			answer, err := client.Post("http://"+peer+"/copies/"+key+"/"+value, "", nil)
			copied <- err == nil && answer.Body.Close() == nil
		}()
	}
	missing := (len(peers) + 1) / 2
	for range peers {
		if missing > 0 && <-copied {
			missing--
		}
	}
	return missing == 0
}
