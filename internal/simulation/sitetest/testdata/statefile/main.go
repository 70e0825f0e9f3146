// Command statefile serves registers, and saves them in one file before it acknowledges a write. It truncates the file and then
// rewrites it, unless the flag -fixed is set.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"log"
	"net/http"
	"os"

	"github.com/capsize-dev/capsize/internal/simulation/sitetest/testdata/registers"
)

const stateFile = "state.json"

var (
	fixed = flag.Bool("fixed", false, "replace the file atomically")

	store = registers.Store{Values: map[string]string{}}
)

func main() {
	flag.Parse()
	if err := load(); err != nil {
		log.Fatal(err)
	}
	log.Fatal(store.ListenAndServe(write))
}

func load() error {
	data, err := os.ReadFile(stateFile)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if len(data) == 0 {
		return nil
	}
	return json.Unmarshal(data, &store.Values)
}

// save does not sync the file, so the state survives a crash of the process but not a power loss.
func save() error {
	data, err := json.Marshal(store.Values)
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

func write(w http.ResponseWriter, r *http.Request) {
	request, ok := registers.ParseWrite(w, r)
	if !ok {
		return
	}

	store.Lock()
	defer store.Unlock()
	if store.Conflicts(request) {
		http.Error(w, "the register has a different value", http.StatusConflict)
		return
	}
	store.Values[request.Key] = request.Value
	if err := save(); err != nil {
		log.Fatal(err)
	}
}
