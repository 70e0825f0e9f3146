package template

import (
	"strings"
	"testing"
)

const register = "read=GET /{key};write=PUT /{key} {value};"

func TestWhichCallsAreNamed(t *testing.T) {
	for _, c := range []struct{ lines, workload, named string }{
		{"cart=GET /carts/{key};ready=GET /ready;list=GET /;login=POST /login", "requests", "cart ready list login"},
		{"feed=GET /feed/{key};search=GET /?q={value};cars=GET /cars/{key}", "requests", "feed search cars"},
		{"add=POST /cart {value};remove=DELETE /cart;delete=DELETE /x;fetch=GET /x", "requests", "add remove delete fetch"},
		{"place-order=POST /;cart.add=POST /{key} {value};bücher=GET /", "requests", "place-order cart.add bücher"},
		{register + "add=POST /cart {value};ready=GET /ready/{key}", "register", "add ready"},
		{"read=GET /{key};append=POST /{key} {value};fetch=GET /feed;delete=DELETE /all", "append", "fetch delete"},
		{"write=POST /posts {value} -> .id;read=GET /posts/{id}", "register-once", ""},
		{"write=POST /posts {value} -> header.Location;read=GET {id}", "register-once", ""},
	} {
		calls, err := ParseCalls(strings.Split(c.lines, ";"), HTTP, builtIn(t, c.workload))
		if err != nil {
			t.Errorf("%s: %v", c.lines, err)
			continue
		}
		var named []string
		for _, call := range calls.Named() {
			named = append(named, call.F)
		}
		if got := calls.Recommended()[0]; got != c.workload || strings.Join(named, " ") != c.named {
			t.Errorf("%s: got the workload %s with %q", c.lines, got, named)
		}
	}
}

func TestDoubtfulCallsAreRefused(t *testing.T) {
	for lines, want := range map[string]string{
		"raed=GET /products":                              `did you mean "read"?`,
		"Read=GET /{key}":                                 `did you mean "read"?`,
		"reed=GET /{key};write=PUT /{key} {value}":        `did you mean "read"?`,
		"read=GET /{key};wirte=PUT /{key} {value}":        `did you mean "write"?`,
		"read=GET /{key};set.ad=PUT /{key} {value}":       `did you mean "set.add"?`,
		"deque=POST /{key}":                               `did you mean "dequeue"?`,
		"set.insert=PUT /{key} {value}":                   "use set.read, set.add",
		register + "cass=PUT /{key}/{old} {new}":          `did you mean "cas"?`,
		register + "delete=DELETE /{key}":                 "another name",
		"set.read=GET /{key};add=POST /cart {value}":      "does not use {key}",
		"read=GET /products":                              "another name",
		"place order=POST /orders":                        "invalid call name",
		"a=GET /;a=GET /a":                                "a has two templates",
		"order=until POST /orders {value}":                "would repeat its write",
		"read=GET /{key};write=until GET /{key}/{value}":  "would repeat its write",
		"read=GET /{id};write=POST /{key} {value}":        "returns no ID",
		"a=POST /\nGET {previous:Location}":               "header.ETag",
		"a=POST / -H Accept:x":                            "not in quotes",
		"read=GET /{formed:.id};write=PUT /{key} {value}": "does not use {key}",
	} {
		_, err := ParseCalls(strings.Split(lines, ";"), HTTP, nil)
		wantRefusal(t, lines, err, want)
	}

	_, err := ParseCalls([]string{"write=POST / {value} -> .id", "read=GET /{id}"}, HTTP, builtIn(t, "register"))
	wantRefusal(t, "IDs for a register that is overwritten", err, "set the workload to register-once")
}

func TestHeaderOptionsAreNotPartOfTheBody(t *testing.T) {
	for source, want := range map[string]string{
		`PUT /a -H 'X: {key}' {"a": "curl -H 'b: c'"} -> .ok`: `PUT /a {"a": "curl -H 'b: c'"}`,
		`PUT /a {"a": 1} -H "X: {key}" -H 'Y: "1"' -> .ok`:    `PUT /a {"a": 1}`,
		"GET /a?q=b c\n  -H 'X: {key}'":                       "GET /a?q=b%20c",
	} {
		parsed, err := Parse("a", source, HTTP, []string{"key"})
		if err != nil {
			t.Fatal(err)
		}
		values := Values{"key": "k"}
		if got, header := parsed.Request(values).String(), parsed.Headers.Fill(values); got != want || header.Get("X") != "k" {
			t.Errorf("%s: got %s with %v", source, got, header)
		}
	}
}
