// Command orders is a small HTTP service that keeps lists of orders in Redis. It is the example for roles:
//
//	roles:
//	  db:  {run: redis-server --protected-mode no --appendonly yes, port: 6379}
//	  app: {run: "./orders {db}:6379", nodes: 2, speaks: http}
//	workload: append
//
// With -retry it has a planted bug: it sends a command again after a timeout, although Redis may still execute the first one. An order
// is then stored twice.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/gomodule/redigo/redis"
)

const (
	timeout  = 200 * time.Millisecond // of each attempt
	attempts = 3                      // with -retry
)

var retry = flag.Bool("retry", false, "retry a command that has failed (a bug)")

func main() {
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: orders [-retry] HOST:PORT")
		os.Exit(2)
	}

	http.HandleFunc("POST /lists/{customer}", addOrder)
	http.HandleFunc("GET /lists/{customer}", listOrders)
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: time.Minute}
	fmt.Fprintln(os.Stderr, server.ListenAndServe())
	os.Exit(2)
}

func addOrder(w http.ResponseWriter, r *http.Request) {
	var order int64
	if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if _, err := do("RPUSH", r.PathValue("customer"), order); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func listOrders(w http.ResponseWriter, r *http.Request) {
	orders, err := redis.Int64s(do("LRANGE", r.PathValue("customer"), 0, -1))
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(orders) // the client may be gone
}

func do(command string, args ...any) (any, error) {
	reply, err := send(command, args)
	for attempt := 1; err != nil && *retry && attempt < attempts; attempt++ {
		reply, err = send(command, args)
	}
	return reply, err
}

func send(command string, args []any) (any, error) {
	conn, err := redis.Dial("tcp", flag.Arg(0), redis.DialConnectTimeout(timeout), redis.DialReadTimeout(timeout))
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()
	return conn.Do(command, args...)
}
