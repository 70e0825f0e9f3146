package template

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

var allPlaceholders = []string{"key", "value", "old", "new", "holder"}

func mustParse(t *testing.T, source string) *Template {
	t.Helper()
	parsed, err := Parse("read", source, ProtocolOf(source), allPlaceholders)
	if err != nil {
		t.Fatalf("%s: %v", source, err)
	}
	return parsed
}

func wantRefusal(t *testing.T, input any, err error, want ...string) {
	t.Helper()
	if !errors.Is(err, harness.ErrRefused) {
		t.Errorf("%v: got %v, want a refusal", input, err)
		return
	}
	for _, part := range append(want, "\n  do     ") {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%v: the error lacks %q:\n%v", input, part, err)
		}
	}
}

func TestHTTPRequests(t *testing.T) {
	const jsonType, formType = " as application/json", " as application/x-www-form-urlencoded"
	for source, want := range map[string]string{
		"GET /key/{key} -> .{key}":                     "GET /key/k%2F1 as ",
		"PUT /{key} {value}":                           "PUT /k%2F1 7 as text/plain",
		`POST /key {"{key}": "{value}"}`:               `POST /key {"k/1": "7"}` + jsonType,
		`POST /q [["a -> b\"", {key}, {value}]] -> .a`: `POST /q [["a -> b\"", "k/1", 7]]` + jsonType,
		"POST /set k={key}&v={value} x;":               "POST /set k=k%2F1&v=7%20x%3B" + formType,
		"POST /set {key}={value}":                      "POST /set k%2F1=7" + formType,
		"GET /q?q=SELECT v WHERE k='{key}' ->.rows":    "GET /q?q=SELECT%20v%20WHERE%20k='k%2F1' as ",
		"DELETE /a%20b/100%/é#/{{key}}":                "DELETE /a%20b/100%25/%C3%A9%23/%7Bk%2F1%7D as ",
		"  POST /sql\n  INSERT ('{key}')\n":            "POST /sql INSERT ('k/1') as text/plain",
	} {
		r := mustParse(t, source).Request(Values{"key": "k/1", "value": "7"})
		if got := r.String() + " as " + r.ContentType; got != want {
			t.Errorf("%s\ngot  %s\nwant %s", source, got, want)
		}
	}
}

func TestRedisCommands(t *testing.T) {
	for source, want := range map[string]string{
		"DM.GET  m {key} -> [0]":             `DM.GET ["m" "a b"]`,
		`JSON.SET {{key}}:x $ {"v":{value}}`: `JSON.SET ["{a b}:x" "$" "{\"v\":7}"]`,
		`EVAL "a -> \"b\"\n" '\n' "" {key}`:  `EVAL ["a -> \"b\"\n" "\\n" "" "a b"]`,
		`APPEND {key} "{value} "`:            `APPEND ["a b" "7 "]`,
	} {
		name, args := mustParse(t, source).Command(Values{"key": "a b", "value": "7"})
		if got := fmt.Sprintf("%s %q", name, args); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", source, got, want)
		}
	}
}

// randomText returns a non-empty text of pieces that are special in some position.
func randomText(rng *rand.Rand) string {
	pieces := strings.Split(`a|Z|0|7|-| |/|?|#|&|=|+|%|%2F|;|:|"|'|\|{|}|{key}|{env:HOME}|->|[|]|.|<|é|世|😀`+"|\r\n|\t|\x01|\u2028", "|")
	var text strings.Builder
	for range 1 + rng.IntN(8) {
		text.WriteString(pieces[rng.IntN(len(pieces))])
	}
	return text.String()
}

// A server that decodes a request with the standard library must get back exactly the values, in every position.
func TestEscapingRoundTrips(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_WORD", "")
	inURL := mustParse(t, "GET /kv/{key}/{env:CAPSIZE_TEST_WORD}?k={key}&q=a {holder};")
	inForm := mustParse(t, "POST /kv k={key}&h={holder}")
	inJSON := mustParse(t, `POST /kv {"{key}": ["\"{holder}\\", {holder}]} -> .{key}`)
	inRedis := mustParse(t, `SET {key} "<{holder}>" {env:CAPSIZE_TEST_WORD}`)

	for seed := range uint64(2000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		key, holder, word := randomText(rng), randomText(rng), randomText(rng)
		values := Values{"key": key, "holder": holder}
		t.Setenv("CAPSIZE_TEST_WORD", word)
		check := func(position string, got, want any, err error) {
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, %s: got %q, want %q (%v)", seed, position, got, want, err)
			}
		}

		request, err := http.NewRequest(http.MethodGet, "http://n1"+inURL.Request(values).Target, nil)
		check("URL", nil, nil, err)
		segments := strings.Split(request.URL.EscapedPath(), "/")
		for i := range segments {
			segments[i], _ = url.PathUnescape(segments[i])
		}
		check("path", segments, []string{"", "kv", key, word}, nil)
		query, err := url.ParseQuery(request.URL.RawQuery)
		check("query", query, url.Values{"k": {key}, "q": {"a " + holder + ";"}}, err)

		form, err := url.ParseQuery(string(inForm.Request(values).Body))
		check("form", form, url.Values{"k": {key}, "h": {holder}}, err)

		body := inJSON.Request(values).Body
		picked, err := inJSON.pick.from(HTTPResponse(http.StatusOK, body), values)
		var bare any = holder
		if jsonInteger.MatchString(holder) {
			bare = json.Number(holder)
		}
		check("JSON", picked, []any{`"` + holder + `\`, bare}, err)

		_, args := inRedis.Command(values)
		check("Redis", args, []any{key, "<" + holder + ">", word}, nil)
	}
}

// Whatever a user types, the parser returns a template that can be filled in, or a refusal.
func TestRandomTemplatesDoNotPanic(t *testing.T) {
	for seed := range uint64(5000) {
		rng := rand.New(rand.NewPCG(seed, 1))
		source := []string{"", "GET /", "POST /a ", "SET ", "GET / -> "}[rng.IntN(5)] + randomText(rng)
		for _, protocol := range []Protocol{HTTP, Redis} {
			parsed, err := Parse("read", source, protocol, allPlaceholders)
			if err != nil {
				wantRefusal(t, source, err)
				continue
			}
			if _, err := url.Parse("http://n1" + parsed.Request(nil).Target); err != nil {
				t.Errorf("%q: %v", source, err)
			}
			_, _ = parsed.Outcome(Condition, Rules{}, HTTPResponse(http.StatusOK, []byte(randomText(rng))), nil, plain)
		}
	}
}

func TestSyntaxErrorsSayWhereAndWhatToType(t *testing.T) {
	for source, want := range map[string][]string{
		"GET /key/{kye}":                {`invalid template for read: unknown placeholder {kye} (did you mean "key"?)`, "column 10 of: GET /key/{kye}"},
		"GET /é/{env:CAPSIZE_TEST_NOT}": {"column 8", "export CAPSIZE_TEST_NOT=VALUE"},
		"GET /{env:}":                   {"write {env:NAME}"},
		"get /{key}":                    {`"get" is not an HTTP method`, "column 1"},
		"GET http://n1/{key}":           {"must begin with /", "column 5"},
		"GET :99999/{key}":              {"invalid port"},
		"GET /{key} .value":             {"has no body", "column 12", "write ->"},
		"GET /{key}->.value":            {"column 11", "put a space before ->"},
		`POST /k {"a": {value}`:         {"not valid JSON", "column 21"},
		`POST /k {"a" {value}}`:         {"not valid JSON", "column 14"},
		"GET /{key} ->":                 {"nothing follows ->"},
		"GET /{key} -> value":           {"expected .FIELD", "column 15"},
		"GET /{key} -> .a[x]":           {"expected .FIELD", "column 17"},
		"GET /{key} -> .{kee}":          {"unknown placeholder {kee}", "column 16"},
		"GET /{key} -> /a":              {"between two slashes"},
		"GET /{key} -> /(/":             {"missing closing )"},
		`SET {key} "a`:                  {"never closed", "column 11"},
		`SET {key} "a\`:                 {"never closed"},
		`SET {key} 'a'b`:                {"follows the closing quote", "column 14"},
	} {
		protocol := HTTP
		if strings.HasPrefix(source, "SET") {
			protocol = Redis
		}
		_, err := Parse("read", source, protocol, allPlaceholders)
		wantRefusal(t, source, err, want...)
	}
}

func TestShellCommandsAreNotTemplates(t *testing.T) {
	for source, want := range map[string]Protocol{
		"GET /status": HTTP, "GET :8008/leader": HTTP, "PING": Redis, "RAFT LEADER": Redis, "DM.GET a b": Redis,
		"curl -f localhost": "", "PGUSER=me pg_isready": "", "{here}/leader.sh": "", "": "",
	} {
		if got := ProtocolOf(source); got != want {
			t.Errorf("%q is for %q, want %q", source, got, want)
		}
	}
}

func TestHeaders(t *testing.T) {
	t.Setenv("CAPSIZE_TEST_TOKEN", "s3cret\n")
	t.Setenv("CAPSIZE_TEST_LINES", "s3cret\r\nX-More: 1")
	headers, err := ParseHeaders([]string{"authorization: Bearer {env:CAPSIZE_TEST_TOKEN}", "Accept:a", "Accept: b"})
	header := headers.Fill(nil)
	if err != nil || header.Get("Authorization") != "Bearer s3cret" || !slices.Equal(header["Accept"], []string{"a", "b"}) {
		t.Errorf("got %v, %v", header, err)
	}

	for line, want := range map[string]string{
		"Accept": "NAME: VALUE", "A b: c": "NAME: VALUE", "X-Key: {old}": "use {key}, {value} or {env:NAME}", "X: {env:CAPSIZE_TEST_LINES}": "line break",
	} {
		_, err := ParseHeaders([]string{line})
		wantRefusal(t, line, err, want)
		if strings.Contains(fmt.Sprint(err), "s3cret") {
			t.Errorf("the error has the secret: %v", err)
		}
	}
}

func TestAGraphQLSelectionIsToldFromAPlaceholder(t *testing.T) {
	const request = `POST /graphql {"query": "{me SELECTION}"}`
	if _, err := Parse("me", strings.Replace(request, "SELECTION", "{email}", 1), HTTP, nil); !strings.Contains(fmt.Sprint(err), "{ email }") {
		t.Errorf("got %v", err)
	}
	if _, err := Parse("me", strings.Replace(request, "SELECTION", "{ email }", 1), HTTP, nil); err != nil {
		t.Error(err)
	}
}
