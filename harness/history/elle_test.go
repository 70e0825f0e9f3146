package history

import (
	"errors"
	"strings"
	"testing"
)

const (
	elleInvoke = `{"index":0,"time":123,"type":"invoke","process":0,"f":"txn","value":[["append","x",1],["r","y",null]]}` + "\n"
	elleOK     = `{"index":1,"time":456,"type":"ok","process":0,"f":"txn","value":[["append","x",1],["r","y",[3,4]]]}` + "\n"
)

func TestReadElle(t *testing.T) {
	want := []Pair{
		{End: 1, F: "txn", Input: []any{[]any{"append", "x", int64(1)}, []any{"r", "y", nil}}, Outcome: OK,
			Output: []any{[]any{"append", "x", int64(1)}, []any{"r", "y", []int64{3, 4}}}, Call: 123, Due: 123, Return: 456},
	}
	for _, text := range []string{
		elleInvoke + elleOK,
		"[" + elleInvoke + "," + elleOK + "]",
		"\xef\xbb\xbf \n[ " + strings.ReplaceAll(elleInvoke, ",", ",\n ") + "\t,\r\n" + elleOK + "]\n",
		elleInvoke + strings.ReplaceAll(elleOK, `"f":"txn",`, ""),
		strings.ReplaceAll(elleInvoke+elleOK, `"type":"`, `"other":{"a":["}"]},"type":":`),
	} {
		h, format := read(t, text, ReadOptions{})
		if format != FormatJSONL {
			t.Errorf("guessed %s\n%s", format, text)
		}
		same(t, want, h.Pairs)
		notes := []string{"guessed the format jsonl from the file's contents"}
		if strings.Contains(text, "other") {
			notes = append(notes, "ignored unknown fields: other")
		}
		same(t, notes, h.Notes)
	}
}

func TestReadElleOfEverything(t *testing.T) {
	h, _ := read(t, `{"type":"invoke","process":0,"f":"write","value":{"b":2,"a":[1.5,true,{}]}}
{"type":"info","process":"nemesis","f":"kill","value":"n1"}
{"type":"fail","process":0,"f":"write","value":null,"error":["conflict",{"code":9}],"unmet":true}
{"type":"invoke","process":1,"f":"read","value":[99999999999999999999,1e999,-0]}
`, ReadOptions{Format: FormatJSONL})
	same(t, []Pair{
		{End: 2, F: "write", Outcome: Fail, ConditionFailed: true, Error: `["conflict",[["code",9]]]`, Return: 2,
			Input: []any{[]any{"a", []any{1.5, true, []int64{}}}, []any{"b", int64(2)}}},
		{Index: 3, End: -1, Process: 1, F: "read", Call: 3, Due: 3, Input: []any{"99999999999999999999", "1e999", int64(0)}},
	}, h.Pairs)
	told, _ := read(t, `[{"type":"invoke","process":1,"f":"read","value":null}]`, ReadOptions{Format: FormatJSONL})
	same(t, any(nil), told.Pairs[0].Input)
	keyed, _ := read(t, `{"type":"invoke","process":0,"f":"read","value":[7,null]}`, ReadOptions{Independent: true, Format: FormatJSONL})
	same(t, "7", keyed.Pairs[0].Key)
	same(t, any(nil), keyed.Pairs[0].Input)
}

// Both forms of JSON begin alike: the names of the fields tell them apart, wherever they stand.
func TestElleIsToldFromOwnLines(t *testing.T) {
	for text, own := range map[string]bool{
		`{"type":"invoke","f":"read","p":1}`:                                                      true,
		`{"v":"value","type":"invoke","f":"read","p":1}`:                                          true,
		`{"type":"invoke","process":1}`:                                                           false,
		`{"other":{"p":[1,"i"]},"type":"invoke","f":"txn","process":1}`:                           false,
		`{"value":"` + strings.Repeat("x", 100_000) + `","type":"invoke","f":"read","process":1}`: false,
	} {
		if h, _ := read(t, text, ReadOptions{}); strings.Contains(strings.Join(h.Notes, " "), "guessed the format") == own {
			t.Errorf("%s: %q", shorten(text), h.Notes)
		}
	}
}

func TestElleErrors(t *testing.T) {
	good := `{"type":"invoke","process":0,"value":[]}` + "\n"
	for text, want := range map[string]string{
		"":                                   "h:1:1: found the end of the line, expected " + anOperation,
		"[]":                                 "h:1:3: found the end of the line, expected " + anOperation,
		"5":                                  `h:1:1: found "5", expected ` + anOperation,
		"[\n 5]":                             `h:2:2: found "5", expected ` + anOperation,
		good + `{"type":"done","process":1}`: `h:2:1: invalid type "done": expected invoke, ok, fail or info`,
		good + `{"type":"invoke","process":1,"value":}`:                                                                     "h:2:1: found a map with an odd number of forms, expected a value for each key",
		good + `{"type":"invoke","process":1,"value":"\x"}`:                                                                 `h:2:40: found "x", expected an escape sequence: \" \\ \/ \b \f \n \r \t or \uXXXX`,
		good + `{"type":"ok","process":0}{"type":"ok","process":0}`:                                                         "h:2:26: process 0 completes txn (ok) without a matching invocation",
		good + `{"type":"invoke","f":"read","process":1,"value":` + strings.Repeat("[", 80) + strings.Repeat("]", 80) + "}": "h:2:113: found a list, expected forms nested at most 64 levels deep",
	} {
		h, _, err := Read(strings.NewReader(text), "h", ReadOptions{Format: FormatJSONL})
		if err == nil {
			t.Errorf("%q was taken: %+v", text, h)
		} else if err.Error() != want {
			t.Errorf("%q\n got %s\nwant %s", text, err, want)
		}
		if empty := text == "" || text == "[]"; errors.Is(err, ErrEmpty) != empty {
			t.Errorf("%q: empty is %v", text, !empty)
		}
	}
}

func TestEveryCutOfElleIsReadable(t *testing.T) {
	for _, text := range []string{elleInvoke + elleOK, "[" + elleInvoke + "," + elleOK + "]"} {
		first := strings.IndexByte(text, '}') + 1
		for cut := first; cut < len(text); cut++ {
			h, _ := read(t, text[:cut], ReadOptions{})
			noted := strings.Contains(strings.Join(h.Notes, ""), "the file is truncated")
			torn := strings.Count(text[:cut], "{") > strings.Count(text[:cut], "}")
			if noted != torn || len(h.Pairs) != 1 {
				t.Errorf("%q: notes %q", text[:cut], h.Notes)
			}
		}
	}
}
