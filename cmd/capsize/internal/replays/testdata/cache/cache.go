// Package cache is a register store with a planted bug. The node n1 holds the data, and the other nodes forward every request to it. If
// n1 does not respond to a read, they return the last value that they saw, which may be stale.
package cache

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

// Node serves GET and PUT /registers/KEY.
type Node struct {
	Name      string
	Transport http.RoundTripper
	Log       io.Writer
	Verbose   bool

	values sync.Map
}

func (n *Node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if n.Verbose {
		_, _ = fmt.Fprintln(n.Log, "serving", r.Method, r.URL.Path)
	}

	serve := n.forward
	if n.Name == "n1" {
		serve = n.local
	}
	status, value := serve(r, string(body))
	w.WriteHeader(status)
	_, _ = io.WriteString(w, value)
}

func (n *Node) local(r *http.Request, body string) (status int, value string) {
	if r.Method == http.MethodPut {
		n.values.Store(r.URL.Path, body)
		return http.StatusOK, ""
	}
	if stored, found := n.values.Load(r.URL.Path); found {
		return http.StatusOK, stored.(string)
	}
	return http.StatusNotFound, ""
}

func (n *Node) forward(r *http.Request, body string) (status int, value string) {
	client := http.Client{Transport: n.Transport, Timeout: 100 * time.Millisecond}
	request, _ := http.NewRequest(r.Method, "http://n1:8080"+r.URL.Path, strings.NewReader(body))
	response, err := client.Do(request)
	if err != nil {
		return n.fallBack(r)
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(response.Body)
	if err != nil {
		return n.fallBack(r)
	}
	if r.Method == http.MethodGet && response.StatusCode == http.StatusOK {
		n.values.Store(r.URL.Path, string(text))
	}
	return response.StatusCode, string(text)
}

// fallBack has the bug, unless the environment variable FIXED is set.
//
//go:noinline
func (n *Node) fallBack(r *http.Request) (status int, value string) {
	if r.Method != http.MethodGet || os.Getenv("FIXED") != "" {
		return http.StatusServiceUnavailable, "n1 is unreachable"
	}
	return n.local(r, "")
}
