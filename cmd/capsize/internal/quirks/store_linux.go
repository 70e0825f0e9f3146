package quirks

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// request is an operation, and a line of the journal.
type request struct {
	Method string
	Path   string
	Query  url.Values
	Body   string
}

func (r request) isRead() bool {
	if r.Path == "/transactions" {
		return !strings.Contains(r.Body, `"w"`) && !strings.Contains(r.Body, `"append"`)
	}
	return r.Method == http.MethodGet
}

// steps returns the steps of a transaction, or nil.
func (r request) steps() (steps [][3]any) {
	_ = json.Unmarshal([]byte(r.Body), &steps) // other bodies are numbers
	return steps
}

func (r request) keys() (keys []string) {
	for _, step := range r.steps() {
		keys = append(keys, step[1].(string))
	}
	if keys == nil {
		return []string{filepath.Base(r.Path)}
	}
	return keys
}

// store is linearizable, and durable if it syncs.
type store struct {
	mu       sync.Mutex
	journal  *os.File
	syncs    bool
	writes   int64
	numbers  map[string][]int64 // by path
	holders  map[string]string  // by path
	firstKey string             // the first that the load has written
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

	s := &store{journal: journal, syncs: syncs, numbers: map[string][]int64{}, holders: map[string]string{}}
	var intact int64
	for line := range bytes.Lines(text) {
		var r request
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
func (s *store) perform(r request) (result any, status int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	result, status = s.apply(r)
	if status != http.StatusOK || r.isRead() {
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

// apply changes the state only if it returns status 200.
func (s *store) apply(r request) (result any, status int) {
	numbers := s.numbers[r.Path]
	value := number(r.Body)
	switch r.Method + " " + strings.Split(r.Path, "/")[1] {
	case "GET registers", "DELETE queues":
		if len(numbers) == 0 {
			return nil, http.StatusNotFound
		}
		result = numbers[0]
		if r.Method == http.MethodDelete {
			s.numbers[r.Path] = numbers[1:]
		}
	case "PUT registers":
		if r.Query.Has("old") && !slices.Contains(numbers, number(r.Query.Get("old"))) {
			return nil, http.StatusConflict
		}
		s.numbers[r.Path] = []int64{value}
	case "GET lists", "GET sets":
		result = append([]int64{}, numbers...)
	case "GET counters":
		result = sum(numbers)
	case "POST lists", "POST sets", "POST counters", "POST queues":
		s.numbers[r.Path] = append(numbers, value)
	case "POST locks":
		if s.holders[r.Path] != "" {
			return nil, http.StatusConflict
		}
		s.holders[r.Path] = r.Query.Get("by")
		result = s.writes + 1
	case "DELETE locks":
		if s.holders[r.Path] != r.Query.Get("by") {
			return nil, http.StatusConflict
		}
		delete(s.holders, r.Path)
	case "POST transactions":
		result = s.transact(r.steps())
	case "GET logs":
		result = records(numbers, number(r.Query.Get("from")), number(r.Query.Get("limit")))
	case "DELETE logs":
		value = -number(r.Query.Get("value"))
		if !slices.Contains(numbers, -value) || slices.Contains(numbers, value) {
			return nil, http.StatusNotFound
		}
		fallthrough
	case "POST logs":
		s.numbers[r.Path] = append(numbers, value)
		result = len(numbers) + 1
	default:
		return nil, http.StatusNotImplemented
	}

	if !r.isRead() {
		s.writes++
	}
	if r.Method != http.MethodGet && r.Method != http.MethodDelete {
		s.noteFirstKey(r)
	}
	return result, http.StatusOK
}

func (s *store) noteFirstKey(r request) {
	key := r.keys()[0]
	isWritten := r.steps() == nil || r.steps()[0][0] != "r"
	if s.firstKey == "" && isWritten && !strings.HasPrefix(key, "capsize") { // the contract check has keys of its own
		s.firstKey = key
	}
}

// transact returns the steps of a transaction with the results of its reads.
func (s *store) transact(steps [][3]any) [][3]any {
	for i, step := range steps {
		value, _ := step[2].(float64)
		register, list := "/registers/"+step[1].(string), "/lists/"+step[1].(string)
		switch {
		case step[0] == "w":
			s.numbers[register] = []int64{int64(value)}
		case step[0] == "append":
			s.numbers[list] = append(s.numbers[list], int64(value))
		case s.numbers[register] != nil:
			steps[i][2] = s.numbers[register][0]
		default:
			steps[i][2] = s.numbers[list]
		}
	}
	return steps
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return n
}

func sum(numbers []int64) (total int64) {
	for _, n := range numbers {
		total += n
	}
	return total
}

func records(log []int64, from, limit int64) [][2]int64 {
	all := [][2]int64{}
	for offset := max(from, 1); offset <= int64(len(log)) && int64(len(all)) < limit; offset++ {
		all = append(all, [2]int64{offset, log[offset-1]})
	}
	return all
}
