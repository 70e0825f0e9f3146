// Command partial is a key-value store on one node that supports a part of what capsize asks for. Its argument chooses which part:
//
//	whole-uri   takes the whole request URI for the key, so a compare-and-set writes another key
//	no-query    ignores the query, so a compare-and-set is a write
//	always-200  is no-query, and reports errors with status 200
//	read-only   responds to writes with 404
//	electing    is complete, but its first writes fail
//	late        is complete, but reads show a write only after a second
//	no-eval     speaks the Redis protocol, with GET and SET only
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

var (
	mode    = os.Args[1]
	values  sync.Map
	visible = &values // what reads see
	writes  atomic.Int32
)

func main() {
	switch mode {
	case "no-eval":
		log.Fatal(serveRedis())
	case "late":
		visible = new(sync.Map)
	}
	http.HandleFunc("GET /registers/{key}", read)
	http.HandleFunc("PUT /registers/{key}", write)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func keyOf(r *http.Request) string {
	if mode == "whole-uri" {
		return r.RequestURI
	}
	return r.PathValue("key")
}

func read(w http.ResponseWriter, r *http.Request) {
	value, found := visible.Load(keyOf(r))
	switch {
	case found:
		fmt.Fprint(w, value)
	case mode == "always-200":
		fmt.Fprintln(w, "Error: no such row")
	default:
		http.NotFound(w, r)
	}
}

func write(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	key, old := keyOf(r), r.URL.Query().Get("old")
	switch {
	case mode == "read-only":
		http.NotFound(w, r)
		return
	case mode == "electing" && writes.Add(1) <= 5:
		http.Error(w, "no leader", http.StatusInternalServerError)
		return
	case mode != "late" && mode != "electing" || old == "":
		values.Store(key, string(body))
	case !values.CompareAndSwap(key, old, string(body)):
		w.WriteHeader(http.StatusConflict)
		return
	}
	if mode == "late" {
		time.AfterFunc(time.Second, func() {
			latest, _ := values.Load(key)
			visible.Store(key, latest)
		})
	}
	if mode == "whole-uri" {
		w.WriteHeader(http.StatusNoContent)
	}
}

func serveRedis() error {
	listener, err := net.Listen("tcp", ":6379")
	if err != nil {
		return err
	}
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer conn.Close()
			in := bufio.NewReader(conn)
			for words := readCommand(in); words != nil; words = readCommand(in) {
				fmt.Fprint(conn, execute(words), "\r\n")
			}
		}()
	}
}

// readCommand returns nil at the end of the input.
func readCommand(in *bufio.Reader) (words []string) {
	var count, size int
	if _, err := fmt.Fscanf(in, "*%d\n", &count); err != nil {
		return nil
	}
	for range count {
		if _, err := fmt.Fscanf(in, "$%d\n", &size); err != nil {
			return nil
		}
		word := make([]byte, size+len("\r\n"))
		if _, err := io.ReadFull(in, word); err != nil {
			return nil
		}
		words = append(words, string(word[:size]))
	}
	return words
}

func execute(words []string) string {
	switch strings.ToUpper(words[0]) {
	case "PING":
		return "+PONG"
	case "SET":
		values.Store(words[1], words[2])
		return "+OK"
	case "GET":
		if value, found := values.Load(words[1]); found {
			return fmt.Sprintf("$%d\r\n%s", len(value.(string)), value)
		}
		return "$-1"
	}
	return "-ERR unknown command '" + words[0] + "'"
}
