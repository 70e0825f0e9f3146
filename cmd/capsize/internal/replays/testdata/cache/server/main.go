// Command server runs a node of package cache. Its first argument is the node's name. With -verbose, it logs each request. With -brittle,
// it has a second bug: it crashes if it reads a forwarded request whose sender has given up.
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/replays/testdata/cache"
)

func main() {
	node := &cache.Node{Name: os.Args[1], Transport: deadlineTransport{}, Log: os.Stderr, Verbose: slices.Contains(os.Args, "-verbose")}
	serve := func(w http.ResponseWriter, r *http.Request) {
		deadline, err := time.Parse(time.RFC3339Nano, r.Header.Get("Deadline"))
		if err == nil && time.Now().After(deadline) && slices.Contains(os.Args, "-brittle") {
			log.Fatal("the request has expired")
		}
		node.ServeHTTP(w, r)
	}
	fmt.Fprintln(os.Stderr, http.ListenAndServe(":8080", http.HandlerFunc(serve)))
	os.Exit(1)
}

// deadlineTransport tells the receiver of a request when the sender gives up.
type deadlineTransport struct{}

func (deadlineTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	deadline, _ := r.Context().Deadline()
	r = r.Clone(r.Context())
	r.Header.Set("Deadline", deadline.Format(time.RFC3339Nano))
	return http.DefaultTransport.RoundTrip(r)
}
