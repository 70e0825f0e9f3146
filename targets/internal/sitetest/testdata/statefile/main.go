// Command statefile serves registers, and saves them in one file before it acknowledges a write. It truncates the file and then
// rewrites it, unless the flag -fixed is set.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

const stateFile = "state.json"

var (
	fixed = flag.Bool("fixed", false, "replace the file atomically")

	mu     sync.Mutex
	values = map[string]string{}
)

func main() {
	flag.Parse()
	if err := load(); err != nil {
		log.Fatal(err)
	}

	http.HandleFunc("GET /registers/{key}", read)
	http.HandleFunc("PUT /registers/{key}", write)
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func load() error {
	data, err := os.ReadFile(stateFile)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(data) == 0 {
		return nil
	}
	return json.Unmarshal(data, &values)
}

// save does not sync the file, so the state survives a crash of the process but not a power loss.
func save() error {
	data, err := json.Marshal(values)
	if err != nil {
		return err
	}
	name := stateFile
	if *fixed {
		name += ".new"
	}

	file, err := os.Create(name)
	if err != nil {
		return err
	}
	_, err = file.Write(data) // BUG: the file is empty until this write
	if err = errors.Join(err, file.Close()); err != nil || !*fixed {
		return err
	}
	return os.Rename(name, stateFile)
}

func read(w http.ResponseWriter, r *http.Request) {
	mu.Lock()
	value, found := values[r.PathValue("key")]
	mu.Unlock()

	if !found {
		http.NotFound(w, r)
		return
	}
	_, _ = io.WriteString(w, value)
}

func write(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	key := r.PathValue("key")

	mu.Lock()
	defer mu.Unlock()
	if old := r.URL.Query().Get("old"); old != "" && values[key] != old {
		http.Error(w, "the register has a different value", http.StatusConflict)
		return
	}
	values[key] = string(body)
	if err := save(); err != nil {
		log.Fatal(err)
	}
}
