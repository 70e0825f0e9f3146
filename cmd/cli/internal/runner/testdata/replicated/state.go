package main

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// state holds every object by its path.
type state struct {
	Version int64
	Numbers map[string][]int64
	Holders map[string]string
}

func decode(encoded []byte) state {
	s := state{Numbers: map[string][]int64{}, Holders: map[string]string{}}
	if len(encoded) > 0 {
		check(json.Unmarshal(encoded, &s))
	}
	return s
}

func encode(s state) []byte {
	encoded, err := json.Marshal(s)
	check(err)
	return encoded
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func number(text string) int64 {
	n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	return n
}

// apply performs a request. It changes the state only if it returns status 200.
func (s *state) apply(r *http.Request, body []byte) (result any, status int) {
	path, query := r.URL.Path, r.URL.Query()
	numbers := s.Numbers[path]
	value := number(string(body))

	switch r.Method + " " + strings.Split(path, "/")[1] {
	case "GET registers":
		if len(numbers) == 0 {
			return nil, http.StatusNotFound
		}
		result = numbers[0]
	case "PUT registers":
		if query.Has("old") && !slices.Contains(numbers, number(query.Get("old"))) {
			return nil, http.StatusConflict
		}
		s.Numbers[path] = []int64{value}
	case "GET lists", "GET sets":
		result = append([]int64{}, numbers...)
	case "GET counters":
		result = sum(numbers)
	case "POST lists", "POST sets", "POST counters", "POST queues":
		s.Numbers[path] = append(numbers, value)
	case "DELETE queues":
		if len(numbers) == 0 {
			return nil, http.StatusNotFound
		}
		result = numbers[0]
		s.Numbers[path] = numbers[1:]
	case "POST locks":
		if holder := s.Holders[path]; holder != "" {
			return nil, http.StatusConflict
		}
		s.Holders[path] = query.Get("by")
		result = s.Version + 1
	case "DELETE locks":
		if s.Holders[path] != query.Get("by") {
			return nil, http.StatusConflict
		}
		delete(s.Holders, path)
	case "POST transactions":
		result = s.transact(body)
	case "GET logs":
		result = records(numbers, number(query.Get("from")), number(query.Get("limit")))
	case "DELETE logs":
		value = -number(query.Get("value"))
		if !slices.Contains(numbers, -value) || slices.Contains(numbers, value) {
			return nil, http.StatusNotFound
		}
		fallthrough
	case "POST logs":
		s.Numbers[path] = append(numbers, value)
		result = len(numbers) + 1
	case "POST rewrite": // an operator's command, which only stores the state again
	default:
		return nil, http.StatusNotImplemented
	}
	return result, http.StatusOK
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

// transact returns the steps of a transaction with the results of its reads.
func (s *state) transact(body []byte) [][3]any {
	var steps [][3]any
	check(json.Unmarshal(body, &steps))
	for i, step := range steps {
		key, _ := step[1].(string)
		value, _ := step[2].(float64)
		register, list := "/registers/"+key, "/lists/"+key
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
