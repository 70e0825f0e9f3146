// Command joiner is a server whose cluster forms by joining. The founder accepts writes and joiners only after an election, and a
// joiner exits if it cannot join. Nothing is replicated.
package main

import (
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"
)

const electionTime = 300 * time.Millisecond

func main() {
	founder := flag.String("join", "", "the founder's address")
	config := flag.String("config", "", "a file to print")
	flag.Parse()

	if *config != "" {
		text, err := os.ReadFile(*config)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("config: %s\n", text)
	}

	var leads atomic.Bool
	onlyLeader := func(w http.ResponseWriter, _ *http.Request) {
		if !leads.Load() {
			http.Error(w, "not the leader", http.StatusServiceUnavailable)
		}
	}
	http.HandleFunc("PUT /registers/{key}", onlyLeader)
	http.HandleFunc("POST /join", onlyLeader)
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		if leads.Load() {
			fmt.Fprint(w, `{"leader": "n1:8080"}`)
		} else {
			fmt.Fprintf(w, `{"leader": %q}`, *founder)
		}
	})

	if *founder == "" {
		time.AfterFunc(electionTime, func() { leads.Store(true) })
	} else if response, err := http.Post("http://"+*founder+"/join", "", nil); err != nil {
		log.Fatalf("failed to join: %v", err)
	} else if response.StatusCode != http.StatusOK {
		log.Fatalf("failed to join: %s", response.Status)
	}

	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.Serve(listener, nil))
}
