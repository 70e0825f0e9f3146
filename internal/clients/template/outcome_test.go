package template

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func plain(text []byte) string { return string(text) }

// web returns the response for a text such as "200 body".
func web(text string) Response {
	status, _ := strconv.Atoi(text[:3])
	return HTTPResponse(status, []byte(text[3:]))
}

type outcomeCase struct {
	kind     Result
	template string
	response Response
	want     string // the result, or one of: ok, mismatch, fail, info
}

func checkOutcomes(t *testing.T, rules Rules, cases []outcomeCase) {
	t.Helper()
	for _, c := range cases {
		result, err := mustParse(t, c.template).Outcome(c.kind, rules, c.response, Values{"key": "k.1"}, plain)
		got := cmp.Or(string(result), "ok")
		switch {
		case errors.Is(err, harness.ErrConditionFailed):
			got = "mismatch"
		case errors.Is(err, harness.ErrNotApplied):
			got = "fail"
		case err != nil:
			got = "info"
		}
		if got != c.want {
			t.Errorf("%s with %s: got %s (%v), want %s", c.template, c.response.Describe(plain), got, err, c.want)
		}
	}
}

func TestNumbers(t *testing.T) {
	const rows = "GET / -> .results[0].values?[0][0]"
	checkOutcomes(t, Rules{}, []outcomeCase{
		{Number, "GET /", web("200 7\n"), "7"},
		{Number, "GET /", web(`200 "7"`), "7"},
		{Number, "GET /", web("200 7.0"), "7"},
		{Number, "GET /", web("200 9007199254740993"), "9007199254740993"},
		{Number, "GET /", web("200 null"), "ok"},
		{Number, "GET /", web("204"), "ok"},
		{Number, "GET / -> .{key}", web(`200 {"k.1":"7"}`), "7"},
		{Number, "GET / -> .{key}", web(`200 {"k.1":""}`), "ok"},
		{Number, `GET / -> ."a b"[-1].c`, web(`200 {"a b":[1,"{\"c\":7}"]}`), "7"},
		{Number, `GET / -> /v=(\d*)/`, web("200 k=1 v=7"), "7"},
		{Number, rows, web(`200 {"results":[{"values":[[7]]}]}`), "7"},
		{Number, rows, web(`200 {"results":[{"columns":["v"]}]}`), "ok"},
		{Number, "GET / -> .rows[0]?.v", web(`200 {"rows":[],"error":null}`), "ok"},
		{Number, "GET k", RedisReply([]byte("7")), "7"},
		{Number, "GET k", RedisReply(nil), "ok"},
		{Number, "BLPOP k 1 -> [1]?", RedisReply([]any{[]byte("k"), []byte("7")}), "7"},
		{Number, "BLPOP k 1 -> [1]?", RedisReply(nil), "ok"},
	})
}

func TestLists(t *testing.T) {
	checkOutcomes(t, Rules{}, []outcomeCase{
		{List, "GET /", web(`200 [8,"7"]`), "[8,7]"},
		{List, "GET /", web("200 8, 7,\n6 "), "[8,7,6]"},
		{List, "GET /", web("200 8"), "[8]"},
		{List, "GET /", web("200"), "[]"},
		{List, "GET / -> .v", web(`200 {"v":"[8,7]"}`), "[8,7]"},
		{List, "GET / -> .v", web(`200 {"v":null}`), "[]"},
		{List, "GET / -> .rows[].v", web(`200 {"rows":[{"v":8},{"v":"7"}]}`), "[8,7]"},
		{List, "GET / -> .values?[][0]", web(`200 {"values":[[8,1],[7,2]]}`), "[8,7]"},
		{List, "GET / -> .values?[][0]", web(`200 {}`), "[]"},
		{List, "GET / -> .[][]", web(`200 [[8],[7,6]]`), "[8,7,6]"},
		{List, "LRANGE k 0 -1", RedisReply([]any{[]byte("8"), int64(7)}), "[8,7]"},
		{List, "GET /", web(`200 [8,null]`), "info"},
		{List, "GET /", web(`200 [[8]]`), "info"},
		{List, "GET /", web(`200 {}`), "info"},
	})
}

func TestWritesAndConditions(t *testing.T) {
	const affected = "POST / -> .results[0].rows_affected?"
	checkOutcomes(t, Rules{}, []outcomeCase{
		{Ack, "PUT /", web("204"), "ok"},
		{Ack, "PUT /", web("200 done"), "ok"},
		{Ack, "PUT /", web(`200 {"ok":true,"error":"","errors":[]}`), "ok"},
		{Ack, "PUT / -> /^stored/", web("200 stored k1"), "ok"},
		{Ack, "HSET k f 1", RedisReply(int64(0)), "ok"},
		{Condition, "PUT /", web("204"), "ok"},
		{Condition, "PUT /", web("200 null"), "ok"},
		{Condition, "PUT /", web("200 false"), "mismatch"},
		{Condition, "PUT / -> .ok", web(`200 {"ok":false}`), "mismatch"},
		{Condition, affected, web(`200 {"results":[{"rows_affected":1}]}`), "ok"},
		{Condition, affected, web(`200 {"results":[{}]}`), "mismatch"},
		{Condition, "SET k v NX", RedisReply("OK"), "ok"},
		{Condition, "SET k v NX", RedisReply(nil), "mismatch"},
		{Condition, "EVAL s 0", RedisReply(int64(0)), "mismatch"},
		{Condition, "EVAL s 0 -> .", RedisReply(nil), "mismatch"},
		{Token, "POST / -> .token", web(`200 {"token":"12"}`), "12"},
		{Token, "POST / -> .token", web(`200 {"token":null}`), "mismatch"},
		{Boolean, "SADD k 1", RedisReply(int64(1)), "true"},
		{Presence, "GET / -> .found", web(`200 {"found":false}`), "false"},
	})
}

// None of these responses may count as a success, as no value or as a definite failure.
func TestAForgottenRuleIsIndeterminate(t *testing.T) {
	sqlError := web(`200 {"results":[{"error":"database is locked"}]}`)
	checkOutcomes(t, Rules{}, []outcomeCase{
		{Number, "GET /", web("404"), "info"},
		{Number, "GET /", web("200 Error: sql: no rows in result set"), "info"},
		{Number, "GET /", web("200 7.5"), "info"},
		{Number, "GET / -> .valeu", web(`200 {"value":7}`), "info"},
		{Number, "GET / -> .data.v", web(`200 {"data":null}`), "info"},
		{Number, "GET / -> .v?", web("200 not the leader"), "info"},
		{Number, "GET / -> .v?", web("200"), "info"},
		{Number, "GET / -> .v", web(`200 {"v":0,"Err":"ErrWrongLeader"}`), "info"},
		{Number, "GET / -> .v", web(`200 {"v":null,"success":false}`), "info"},
		{Number, "GET / -> .results[0].values?[0][0]", sqlError, "info"},
		{Number, `GET / -> /(\d+)/`, web("200 Error 7"), "info"},
		{Number, "GET k", RedisError("KEYNOTFOUND key not found"), "info"},
		{Ack, "PUT /", web("400"), "info"},
		{Ack, "PUT /", web("500"), "info"},
		{Ack, "PUT /", web("200 Error: leadership lost"), "info"},
		{Ack, "PUT /", web("200 not the leader"), "info"},
		{Ack, "PUT /", web("200 false"), "info"},
		{Ack, "PUT /", web(`200 {"status":"failed"}`), "info"},
		{Ack, "PUT /", web(`200 {"errors":[{"code":1}]}`), "info"},
		{Ack, "PUT /", sqlError, "info"},
		{Ack, "PUT / -> .rows", web(`200 {"rows":0}`), "info"},
		{Ack, "PUT / -> .rows?", web(`200 {}`), "info"},
		{Ack, "SET k v", RedisError("CLUSTERDOWN leadership lost"), "info"},
		{Ack, "EXEC", RedisReply([]any{errors.New("OOM")}), "info"},
		{Condition, "PUT /", web("409"), "info"},
		{Condition, "PUT /", web("200 mismatch"), "info"},
		{Condition, "PUT /", web(`200 {"swapped":false}`), "info"},
		{Condition, "PUT / -> .ok", web(`200 {"ok":false,"error":"timeout"}`), "info"},
		{Condition, "POST / -> .results[0].rows_affected?", sqlError, "info"},
		{Condition, "EVAL s 0", RedisReply(nil), "info"},
		{Condition, "EVAL s 0", RedisReply(int64(-1)), "info"},
		{Token, "POST /", web("204"), "info"},
		{Token, "POST /", web("200 0"), "info"},
		{Boolean, "POST /", web("204"), "info"},
	})
}

func TestRules(t *testing.T) {
	rules, err := ParseRules("404|no rows|KEYNOTFOUND", `^409|^\(nil\)$`, "5.3|^200 Error: sql", "")
	if err != nil {
		t.Fatal(err)
	}
	checkOutcomes(t, rules, []outcomeCase{
		{Number, "GET /", web("404 Failed to GET"), "ok"},
		{Number, "GET /", web("200 Error: sql: no rows"), "ok"},
		{Number, "GET /", web("200 404"), "404"},
		{Number, "GET /", web("500 timeout for k404"), "info"},
		{Number, "GET k", RedisError("KEYNOTFOUND key not found"), "ok"},
		{Presence, "GET /", web("404"), "false"},
		{Ack, "PUT /", web("404"), "info"},
		{Ack, "PUT /", web("409"), "info"},
		{Ack, "PUT /", web("503"), "fail"},
		{Ack, "PUT /", web(`200 {"revision":503}`), "ok"},
		{Ack, "PUT /", web("200 Error: sql: syntax"), "fail"},
		{Ack, "PUT /", web("200 Error: leadership lost"), "info"},
		{Condition, "PUT /", web("409"), "mismatch"},
		{Condition, "PUT /", web("404"), "info"},
		{Condition, "PUT /", web(`200 {"revision":409}`), "ok"},
		{Condition, "EVAL s 0", RedisReply(nil), "mismatch"},
	})

	for expression, want := range map[string]string{"(": "missing closing )", "busy|": "matches every response", ".*": "matches every response"} {
		_, err := ParseRules("", "", expression, "")
		wantRefusal(t, expression, err, "invalid failed_if", want)
	}
}

func TestUnclearResponsesSayWhatToAdd(t *testing.T) {
	for _, c := range []outcomeCase{
		{Number, "GET /", web("404 Failed to GET"), "404 Not Found: Failed to GET (if this means that the key has no value, set empty_if)"},
		{Number, "GET /", web(`200 {"v":7}`), "add ->"},
		{Number, "GET / -> .a.b.c", web(`200 {"a":{}}`), "write .a.b?"},
		{Condition, "PUT /", web("412"), "set mismatch_if"},
		{Ack, "PUT /", web("200 k1 is now 7"), "-> /REGEXP/"},
	} {
		_, err := mustParse(t, c.template).Outcome(c.kind, Rules{}, c.response, nil, plain)
		if !errors.Is(err, harness.ErrMalformed) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want a malformed response with %q", c.template, err, c.want)
		}
	}
}

func TestProbes(t *testing.T) {
	for _, c := range []struct {
		template string
		response Response
		text     string
		ready    bool
	}{
		{"GET /", web("200"), "", true},
		{"GET /", web("503 starting"), "", false},
		{"GET /", web("200 Error: no leader"), "", false},
		{"GET / -> .leader.id", web(`200 {"leader":{"id":"n2"},"errors":3}`), "n2", true},
		{"GET / -> .leader.id", web(`200 {"leader":{"id":""}}`), "", false},
		{"GET / -> .leader.id", web(`200 {}`), "", false},
		{"GET / -> .healthy", web(`200 {"healthy":false}`), "false", false},
		{"GET / -> .shards[].primary", web(`200 {"shards":[{"primary":1},{"primary":3}]}`), "1\n3", true},
		{`INFO -> /master_host:(\S+)/`, RedisReply([]byte("role:slave\r\nmaster_host:n1\r\n")), "n1", true},
		{"PING", RedisError("LOADING"), "", false},
	} {
		parsed := mustParse(t, c.template)
		text, _ := parsed.Text(c.response, nil, plain)
		if err := parsed.CheckReady(c.response, nil, plain); text != c.text || (err == nil) != c.ready {
			t.Errorf("%s with %s: got %q and %v", c.template, c.response.Describe(plain), text, err)
		}
	}
}
