// Command race serves registers from memory. Its compare-and-set releases the lock between the comparison and the write, unless the
// flag -fixed is set.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"sync"
)

var (
	fixed = flag.Bool("fixed", false, "hold the lock during the whole compare-and-set")

	mu     sync.Mutex
	values = map[string]string{}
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
	defer mu.Unlock()
	if old != "" && values[key] != old {
		http.Error(w, "the register has a different value", http.StatusConflict)
		return
	}
	if !*fixed {
		mu.Unlock()
		mu.Lock() // BUG: the value may have changed since the comparison
	}
	values[key] = string(body)
}
