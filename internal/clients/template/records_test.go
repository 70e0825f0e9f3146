package template

import (
	"cmp"
	"testing"
)

func TestOffsets(t *testing.T) {
	checkOutcomes(t, Rules{}, []outcomeCase{
		{Offset, "POST /", web("200 0"), "0"},
		{Offset, "POST / -> .at", web(`200 {"at": "12"}`), "12"},
		{Offset, "POST /", web("200 OK"), "info"},
		{Offset, "POST /", web("204"), "info"},
		{Offset, "POST /", web("200 -1"), "info"},
	})
}

func TestRecords(t *testing.T) {
	const objects = ` -> .rows?[].at, .rows?[].v`
	rules, _ := ParseRules("^404", "", "", "")
	for _, c := range []struct{ pick, response, want string }{
		{"", `200 [[5, 7], ["9", "-7"]]`, "[[5,7],[9,-7]]"},
		{"", `200 [7, "8"]`, "[[5,7],[6,8]]"},
		{"", "200 7\n8\n", "[[5,7],[6,8]]"},
		{"", `200 []`, "[]"},
		{"", `404`, "none"},
		{"", `200 [[5, 7, 1]]`, "error"},
		{"", `200 [[5, 7], 8]`, "error"},
		{"", `200 [{"at": 5, "v": 7}]`, "error"},
		{"", `200 {"rows": []}`, "error"},
		{" -> .rows", `200 {"rows": [[6, 7]]}`, "[[6,7]]"},
		{objects, `200 {"rows": [{"at": 9, "v": 7}, {"at": 6, "v": 8}]}`, "[[9,7],[6,8]]"}, // never sorted
		{objects, `200 {}`, "[]"},
		{objects, `200 {"rows": [{"at": 9}]}`, "error"},
		{" -> .at, .v", `200 {"at": [5, 6], "v": [7]}`, "error"},
		{` -> /(\d+)=(-?\d+)/`, `200 5=7 6=-7`, "[[5,7],[6,-7]]"},
		{` -> /(\d+)=(-?\d+)/`, `200`, "[]"},
		{` -> /(\d+)=(-?\d+)/`, `500 5=7`, "error"},
	} {
		fetch, err := Parse("fetch", "GET /{offset}"+c.pick, HTTP, []string{offsetPlaceholder})
		if err != nil {
			t.Fatal(err)
		}
		result, err := fetch.Outcome(Records, rules, web(c.response), FetchValues("k", 5, 10), plain)
		got := cmp.Or(string(result), "none")
		if err != nil {
			got = "error"
		}
		if got != c.want {
			t.Errorf("%q with %s: got %s (%v), want %s", c.pick, c.response, got, err, c.want)
		}
	}
}
