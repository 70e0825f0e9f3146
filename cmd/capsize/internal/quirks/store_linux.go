package quirks

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/testing/objects"
)

// store is linearizable, and durable if it syncs.
type store struct {
	mu       sync.Mutex
	journal  *os.File
	syncs    bool
	state    objects.State
	firstKey string // the first that the load has written
}

func openStore(dir string, syncs bool) (*store, error) {
	journal, err := os.OpenFile(filepath.Join(dir, "journal"), os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(journal)
	if err != nil {
		return nil, err
	}

	s := &store{journal: journal, syncs: syncs, state: objects.New()}
	var intact int64
	for line := range bytes.Lines(text) {
		var r objects.Request
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &r) != nil { // a power loss may tear the last line
			break
		}
		s.apply(r)
		intact += int64(len(line))
	}
	return s, errors.Join(journal.Truncate(intact), journal.Sync(), syncDirectory(dir))
}

func syncDirectory(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// perform applies a request, and writes it to the journal if it changed something.
func (s *store) perform(r objects.Request) (result any, status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	result, status = s.apply(r)
	if status != http.StatusOK || r.IsRead() {
		return result, status
	}

	err := json.NewEncoder(s.journal).Encode(r)
	if err == nil && s.syncs {
		err = s.journal.Sync()
	}
	if err != nil {
		os.Exit(1)
	}
	return result, status
}

// apply also notes the first key that the load writes.
func (s *store) apply(r objects.Request) (result any, status int) {
	result, status = s.state.Apply(r)

	key := r.Keys()[0]
	isWritten := r.Method != http.MethodGet && r.Method != http.MethodDelete && (r.Steps() == nil || r.Steps()[0][0] != "r")
	isOfContract := strings.HasPrefix(key, "capsize")
	if s.firstKey == "" && status == http.StatusOK && isWritten && !isOfContract {
		s.firstKey = key
	}
	return result, status
}
