// Command withcgo serves the set workload from memory, and cannot be built without cgo.
package main

// static long same(long value) { return value; }
import "C"

import (
	"encoding/json"
	"log"
	"net/http"
	"sync"
)

func main() {
	var mu sync.Mutex
	sets := map[string][]int64{}
	http.HandleFunc("/sets/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		key := r.PathValue("key")

		var value int64
		if json.NewDecoder(r.Body).Decode(&value) == nil {
			sets[key] = append(sets[key], int64(C.same(C.long(value))))
			return
		}
		_ = json.NewEncoder(w).Encode(append([]int64{}, sets[key]...))
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
