// Command race serves registers from memory. Its compare-and-set releases the lock after the comparison, and does not compare again
// unless the flag -fixed is set.
//
// The bug shows only if a whole other write happens in between. A write takes time, so a goroutine that merely yields cannot trigger it.
package main

import (
	"flag"
	"log"
	"net/http"
	"time"

	"github.com/capsize-dev/capsize/internal/simulation/sitetest/testdata/registers"
)

const commitTime = 50 * time.Microsecond

var (
	fixed = flag.Bool("fixed", false, "compare again before writing")

	store   = registers.Store{Values: map[string]string{}}
	writing bool // a write is being committed; guarded by the store's lock
)

func main() {
	flag.Parse()
	log.Fatal(store.ListenAndServe(write))
}

func write(w http.ResponseWriter, r *http.Request) {
	request, ok := registers.ParseWrite(w, r)
	if !ok {
		return
	}

	store.Lock()
	status := check(request)
	store.Unlock()
	if status != http.StatusOK {
		w.WriteHeader(status)
		return
	}

	store.Lock() // BUG: another write may have begun and ended since the comparison
	if !*fixed {
		request.Old = ""
	}
	if status = check(request); status != http.StatusOK {
		store.Unlock()
		w.WriteHeader(status)
		return
	}
	writing = true
	store.Unlock()

	time.Sleep(commitTime)

	store.Lock()
	store.Values[request.Key] = request.Value
	writing = false
	store.Unlock()
}

// check returns the status that a write would have now. The caller holds the store's lock.
func check(request registers.Write) int {
	switch {
	case writing:
		return http.StatusTooManyRequests
	case store.Conflicts(request):
		return http.StatusConflict
	}
	return http.StatusOK
}
