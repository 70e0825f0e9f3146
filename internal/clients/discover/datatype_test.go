package discover

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
)

func TestOnlyTemplatesThatKeepTheirContractAreProposed(t *testing.T) {
	list := func(document, element string) func([]int) string {
		return func(values []int) string {
			var texts []string
			for _, value := range values {
				texts = append(texts, fmt.Sprintf(element, value))
			}
			return fmt.Sprintf(document, strings.Join(texts, ","))
		}
	}
	lastOrZero := func(values []int) string { return strconv.Itoa(append([]int{0}, values...)[len(values)]) }

	for name, c := range map[string]struct {
		show            func([]int) string
		calls, rejected string
	}{
		"numbers":       {show: list("[%s]", "%d"), calls: "read=GET /kv/{key}, set.add=POST /kv/{key} {value}"},
		"objects":       {show: list(`{"rows": [%s]}`, `{"v": %d}`), calls: "read=GET /kv/{key} -> .rows[].v, set.add=POST /kv/{key} {value}"},
		"a text":        {show: list("items: %s", "<%d>"), rejected: "after writes of"},
		"zero at first": {show: lastOrZero, rejected: "the response to a missing key"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var s store
			valuesOf := func(r *http.Request) []int {
				values, _ := s.LoadOrStore(r.PathValue("key"), []int{})
				return values.([]int)
			}
			node := serve(t, map[string]http.HandlerFunc{
				"GET /kv/{key}": func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, c.show(valuesOf(r))) },
				"POST /kv/{key}": func(_ http.ResponseWriter, r *http.Request) {
					body, _ := io.ReadAll(r.Body)
					value, _ := strconv.Atoi(string(body))
					s.Store(r.PathValue("key"), append(valuesOf(r), value))
				},
			})

			var search Search
			api, _, found := search.Find(t.Context(), []Node{node}, API{})
			if found != (c.calls != "") || found && strings.Join(api.Calls(), ", ") != c.calls || !strings.Contains(search.Rejected, c.rejected) {
				t.Errorf("found %q, and rejected %q", api.Calls(), search.Rejected)
			}
		})
	}
}
