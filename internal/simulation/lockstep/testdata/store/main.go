// Command store serves the set workload. The node n1 stores the sets, and the other nodes send requests to n1. Flags select how it
// uses the disk, what it logs and how it misbehaves.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
)

const leader = "n1"

var (
	name      = flag.String("name", leader, "the name of this node")
	peers     = flag.String("peers", "", "the names of the other nodes, comma-separated")
	diskKind  = flag.String("disk", "log", "how to store values: log, snapshot, mmap, counted, direct, copy, attributes or generations")
	omit      = flag.String("omit", "", "a step to leave out: sync, directory-sync, repair, range, barrier or rewrite")
	syncCall  = flag.String("sync", "fsync", "how the log is synced: fsync, sync or syncfs")
	reserve   = flag.Bool("reserve", false, "reserve space for the log")
	sparse    = flag.Bool("sparse", false, "extend the log without reserving space")
	misdirect = flag.Bool("misdirect", false, "respond with 421 instead of forwarding requests to the leader")
	monitor   = flag.Bool("monitor", false, "log the symptoms of faults")
	noisy     = flag.Bool("noisy", false, "log everything that usually differs between two executions")
	unnamed   = flag.Bool("tmpfile", false, "fail each write unless O_TMPFILE works")
	mischief  = flag.String("misbehave", "", "what to do during the tenth write; see misbehave.go")
)

// An element is a value in the set with this key.
type element struct {
	Key   string
	Value int64
}

type server struct {
	mu       sync.Mutex
	disk     disk
	elements []element
}

func main() {
	flag.Parse()
	log.SetFlags(log.LstdFlags | log.Lmicroseconds | log.LUTC)
	go exitOnSignal()

	s := &server{disk: disks[*diskKind]}
	s.elements = s.disk.load()
	log.Printf("started with %d elements", len(s.elements))
	if *monitor {
		startMonitors(strings.Split(*peers, ","))
	}
	if *noisy {
		go makeNoise()
	}

	http.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, leader) })
	switch {
	case *name == leader:
		http.HandleFunc("GET /sets/{key}", s.read)
		http.HandleFunc("POST /sets/{key}", s.add)
	case *misdirect:
		http.HandleFunc("/sets/", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusMisdirectedRequest) })
	default:
		http.Handle("/sets/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: leader + ":8080"}))
	}
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func exitOnSignal() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	log.Print("received signal: ", <-signals)
	os.Exit(0)
}

func (s *server) read(w http.ResponseWriter, r *http.Request) {
	values := []int64{}
	s.mu.Lock()
	for _, e := range s.elements {
		if e.Key == r.PathValue("key") {
			values = append(values, e.Value)
		}
	}
	s.mu.Unlock()
	_ = json.NewEncoder(w).Encode(values)
}

func (s *server) add(w http.ResponseWriter, r *http.Request) {
	added := element{Key: r.PathValue("key")}
	if err := json.NewDecoder(r.Body).Decode(&added.Value); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if *unnamed && !canCreateUnnamedFile() {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	elements := append(s.elements, added)
	if err := s.disk.save(elements); err != nil {
		log.Print("cannot save: ", err)
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.elements = elements

	if *mischief != "" && len(elements) == 10 {
		misbehave(*mischief)
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
