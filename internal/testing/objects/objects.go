// Package objects implements every datatype of capsize's HTTP protocol in memory, for the servers of tests.
package objects

import (
	"encoding/json"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Request is an operation.
type Request struct {
	Method string
	Path   string
	Query  url.Values
	Body   string
}

// IsRead reports whether the request changes nothing.
func (r Request) IsRead() bool {
	if r.Path == "/transactions" {
		return !strings.Contains(r.Body, `"w"`) && !strings.Contains(r.Body, `"append"`)
	}
	return r.Method == http.MethodGet
}

// Step is a part of a transaction: its function, its key and its value.
type Step [3]any

// Steps returns the steps of a transaction, or nil.
func (r Request) Steps() (steps []Step) {
	_ = json.Unmarshal([]byte(r.Body), &steps) // other bodies are numbers
	return steps
}

// Keys returns the keys that the request uses.
func (r Request) Keys() (keys []string) {
	for _, step := range r.Steps() {
		keys = append(keys, step[1].(string))
	}
	if keys == nil {
		return []string{path.Base(r.Path)}
	}
	return keys
}

// State holds every object by its path. It is not safe for concurrent use.
type State struct {
	Version int64 // counts the writes
	Numbers map[string][]int64
	Holders map[string]string
}

// New returns an empty state.
func New() State { return State{Numbers: map[string][]int64{}, Holders: map[string]string{}} }

// Apply performs a request. It changes the state only if it returns status 200.
func (s *State) Apply(r Request) (result any, status int) {
	numbers := s.Numbers[r.Path]
	value := number(r.Body)
	switch r.Method + " " + strings.Split(r.Path, "/")[1] {
	case "GET registers", "DELETE queues":
		if len(numbers) == 0 {
			return nil, http.StatusNotFound
		}
		result = numbers[0]
		if r.Method == http.MethodDelete {
			s.Numbers[r.Path] = numbers[1:]
		}
	case "PUT registers":
		if r.Query.Has("old") && !slices.Contains(numbers, number(r.Query.Get("old"))) {
			return nil, http.StatusConflict
		}
		s.Numbers[r.Path] = []int64{value}
	case "GET lists", "GET sets":
		result = append([]int64{}, numbers...)
	case "GET counters":
		result = sum(numbers)
	case "POST lists", "POST sets", "POST counters", "POST queues":
		s.Numbers[r.Path] = append(numbers, value)
	case "POST locks":
		if s.Holders[r.Path] != "" {
			return nil, http.StatusConflict
		}
		s.Holders[r.Path] = r.Query.Get("by")
		result = s.Version + 1
	case "DELETE locks":
		if s.Holders[r.Path] != r.Query.Get("by") {
			return nil, http.StatusConflict
		}
		delete(s.Holders, r.Path)
	case "POST transactions":
		result = s.transact(r.Steps())
	case "GET logs":
		result = records(numbers, number(r.Query.Get("from")), number(r.Query.Get("limit")))
	case "DELETE logs":
		value = -number(r.Query.Get("value"))
		if !slices.Contains(numbers, -value) || slices.Contains(numbers, value) {
			return nil, http.StatusNotFound
		}
		fallthrough
	case "POST logs":
		s.Numbers[r.Path] = append(numbers, value)
		result = len(numbers) + 1
	case "POST rewrite": // an operator's command, which only makes a new version
	default:
		return nil, http.StatusNotImplemented
	}

	if !r.IsRead() {
		s.Version++
	}
	return result, http.StatusOK
}

// transact returns the steps of a transaction with the results of its reads.
func (s *State) transact(steps []Step) []Step {
	for i, step := range steps {
		value, _ := step[2].(float64)
		register, list := "/registers/"+step[1].(string), "/lists/"+step[1].(string)
		switch {
		case step[0] == "w":
			s.Numbers[register] = []int64{int64(value)}
		case step[0] == "append":
			s.Numbers[list] = append(s.Numbers[list], int64(value))
		case s.Numbers[register] != nil:
			steps[i][2] = s.Numbers[register][0]
		default:
			steps[i][2] = s.Numbers[list]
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
