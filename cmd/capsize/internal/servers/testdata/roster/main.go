// Command roster is a store whose membership changes. n1 holds the registers and the list of members, in memory. The
// other nodes relay each request to it, and are refused unless they are members.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
)

func main() {
	isAdded := flag.Bool("added", false, "the node has been added to a running cluster")
	flag.Parse()
	name := flag.Arg(0)
	log.Printf("%s starts, added: %t", name, *isAdded)

	handler := primary()
	if name != "n1" {
		handler = &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "http", Host: "n1:8080"})
			r.Out.Header.Set("Node", name)
		}}
	}
	log.Fatal(http.ListenAndServe(":8080", handler))
}

func primary() http.Handler {
	var values, members sync.Map
	for _, node := range []string{"", "n2", "n3"} {
		members.Store(node, true)
	}

	mux := http.NewServeMux()
	mux.HandleFunc("POST /members/{node}", func(_ http.ResponseWriter, r *http.Request) {
		members.Store(r.PathValue("node"), true)
	})
	mux.HandleFunc("DELETE /members/{node}", func(_ http.ResponseWriter, r *http.Request) {
		members.Delete(r.PathValue("node"))
	})
	mux.HandleFunc("GET /members/{node}", func(w http.ResponseWriter, r *http.Request) {
		_, isMember := members.Load(r.PathValue("node"))
		_, _ = fmt.Fprintf(w, `{"member": %t}`, isMember)
	})
	mux.HandleFunc("PUT /{key}", func(_ http.ResponseWriter, r *http.Request) {
		value, _ := io.ReadAll(r.Body)
		values.Store(r.PathValue("key"), value)
	})
	mux.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, found := values.Load(r.PathValue("key")); found {
			_, _ = w.Write(value.([]byte))
		} else {
			http.NotFound(w, r)
		}
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, isMember := members.Load(r.Header.Get("Node")); !isMember {
			http.Error(w, "not a member", http.StatusServiceUnavailable)
			return
		}
		mux.ServeHTTP(w, r)
	})
}
