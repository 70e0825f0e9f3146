package main

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
)

const stateFile = "state"

var omit = flag.String("omit", "", `plant a bug by leaving out a step: "sync" or "directory-sync"`)

// serveReplica serves the node's copy of the state. POST opens a session and returns the state, PUT replaces the state, and HEAD checks
// the session. A new session ends the earlier one, so that a delayed PUT cannot overwrite a newer state.
func serveReplica() {
	var mu sync.Mutex
	session := rand.Text()
	http.HandleFunc("/replica", func(w http.ResponseWriter, r *http.Request) {
		state, err := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
		case r.Method == http.MethodPost:
			session = rand.Text()
			_, err = fmt.Fprintf(w, "%s %s", session, load())
		case r.URL.Query().Get("session") != session:
			err = errors.New("the session has ended")
		case r.Method == http.MethodPut:
			err = save(state)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
}

// load returns the stored state, or nil if it is missing or damaged.
func load() []byte {
	content, _ := os.ReadFile(stateFile)
	if len(content) < sha256.Size {
		return nil
	}
	state := content[sha256.Size:]
	if sum := sha256.Sum256(state); !bytes.HasPrefix(content, sum[:]) {
		return nil
	}
	return state
}

// save replaces the stored state atomically and durably.
func save(state []byte) error {
	const temporary = stateFile + ".new"
	sum := sha256.Sum256(state)
	if err := os.WriteFile(temporary, append(sum[:], state...), 0o600); err != nil {
		return err
	}
	if *omit != "sync" {
		if err := fsync(temporary); err != nil {
			return err
		}
	}
	if err := os.Rename(temporary, stateFile); err != nil {
		return err
	}
	if *omit == "directory-sync" {
		return fsync(stateFile) // which is enough only on some file systems
	}
	return fsync(".")
}

func fsync(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
