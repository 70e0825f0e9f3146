// Command race serves registers from memory. Its compare-and-set releases the lock after the comparison, and does not compare again
// unless the flag -fixed is set.
//
// The bug shows only if a whole other write happens in between. A write takes time, so a goroutine that merely yields cannot trigger it.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"sync"
	"time"
)

const commitTime = 50 * time.Microsecond

var (
	fixed = flag.Bool("fixed", false, "compare again before writing")

	mu      sync.Mutex
	values  = map[string]string{}
	writing bool // a write is being committed
)

func main() {
	flag.Parse()
	http.HandleFunc("GET /registers/{key}", read)
	http.HandleFunc("PUT /registers/{key}", write)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func read(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	value, found := values[r.PathValue("key")]
	mu.Unlock()

	if !found {
		http.NotFound(w, r)
		return
	}
	_, _ = io.WriteString(w, value)
}

func write(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	key := r.PathValue("key")
	old := r.URL.Query().Get("old")

	mu.Lock()
	status := check(key, old)
	mu.Unlock()
	if status != http.StatusOK {
		w.WriteHeader(status)
		return
	}

	mu.Lock() // BUG: another write may have begun and ended since the comparison
	if !*fixed {
		old = ""
	}
	if status = check(key, old); status != http.StatusOK {
		mu.Unlock()
		w.WriteHeader(status)
		return
	}
	writing = true
	mu.Unlock()

	time.Sleep(commitTime)

	mu.Lock()
	values[key] = string(body)
	writing = false
	mu.Unlock()
}

// check returns the status of a write that expects the value old, or any value if old is "". The caller holds mu.
func check(key, old string) int {
	switch {
	case writing:
		return http.StatusTooManyRequests
	case old != "" && values[key] != old:
		return http.StatusConflict
	}
	return http.StatusOK
}
