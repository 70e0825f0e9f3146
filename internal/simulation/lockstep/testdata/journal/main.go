// Journal serves sets over HTTP. It keeps them in an append-only file, in a directory of the test's choice.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
)

var (
	dir      = flag.String("dir", "/data", "the directory of the journal")
	syncs    = flag.Bool("sync", false, "sync the journal before each response")
	metadata = flag.Bool("metadata", false, "also write a small file to /data at the start and for each element")
	rewrites = flag.Bool("rewrite", false, "replace the journal with a copy after each element, like a snapshot")
	rereads  = flag.Bool("reread", false, "read the journal for each read, and not at the start")
	clutter  = flag.Bool("clutter", false, "also keep a pid file, a log and a scratch file in /tmp")
)

var (
	mu      sync.Mutex
	sets    = map[string][]string{}
	journal *os.File
)

func main() {
	flag.Parse()
	if *clutter {
		_, _ = os.ReadFile("/tmp/pid")
		must(os.WriteFile("/tmp/pid", fmt.Append(nil, os.Getpid()), 0o644))
	}
	writeMetadata()
	journal = openForAppend(*dir + "/journal")
	if !*rereads {
		load()
	}

	http.HandleFunc("GET /sets/{key}", func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		if *rereads {
			load()
		}
		fmt.Fprintf(w, "[%s]", strings.Join(sets[r.PathValue("key")], ","))
	})
	http.HandleFunc("POST /sets/{key}", func(_ http.ResponseWriter, r *http.Request) {
		if element, err := io.ReadAll(r.Body); err == nil {
			add(r.PathValue("key"), strings.TrimSpace(string(element)))
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// load replays the journal up to a record that a power loss has torn.
func load() {
	text, err := os.ReadFile(*dir + "/journal")
	must(err)

	clear(sets)
	size := 0
	for line := range strings.Lines(string(text)) {
		record, isComplete := strings.CutSuffix(line, "\n")
		if !isComplete || strings.Contains(record, "\x00") {
			break
		}
		key, element, _ := strings.Cut(record, " ")
		sets[key] = append(sets[key], element)
		size += len(line)
	}
	must(journal.Truncate(int64(size)))
	must(journal.Sync())

	parent, err := os.Open(*dir)
	must(err)
	must(parent.Sync())
	must(parent.Close())
}

func add(key, element string) {
	mu.Lock()
	defer mu.Unlock()
	_, err := fmt.Fprintln(journal, key, element)
	must(err)
	if *syncs {
		must(journal.Sync())
	}
	sets[key] = append(sets[key], element)

	if *rewrites {
		rewrite()
	}
	writeMetadata()
	if *clutter {
		requests := openForAppend("/tmp/log")
		fmt.Fprintln(requests, "added", element)
		must(requests.Close())
		must(os.WriteFile("/tmp/scratch", fmt.Append(nil, sets), 0o644))
		_, _ = os.ReadFile("/tmp/scratch")
	}
}

func rewrite() {
	must(journal.Close())
	journal = openForAppend(*dir + "/next")
	must(journal.Truncate(0))
	for _, key := range slices.Sorted(maps.Keys(sets)) {
		for _, element := range sets[key] {
			fmt.Fprintln(journal, key, element)
		}
	}
	must(os.Rename(*dir+"/next", *dir+"/journal"))
}

func writeMetadata() {
	if *metadata {
		must(os.WriteFile("/data/version", []byte("1"), 0o644))
	}
}

func openForAppend(path string) *os.File {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o644)
	must(err)
	return file
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
