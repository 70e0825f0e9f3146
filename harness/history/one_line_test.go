package history

import (
	"strings"
	"testing"
)

func TestOneLineForEachOperation(t *testing.T) {
	write := func(process int, fields string) string { return logLine(process, "ok", "w", `"value":1`+fields) }
	for name, c := range map[string]struct {
		text  string
		want  []string
		order Order
	}{
		"one process has no other order than its own": {
			write(7, "") + write(7, ""),
			[]string{"7 w 1 -> 1 ok 0-1", "7 w 1 -> 1 ok 2-3"}, RealTime,
		},
		"several processes without times": {
			write(7, "") + write(7, "") + write(3, ""),
			[]string{"7 w 1 -> 1 ok 0-2", "3 w 1 -> 1 ok 1-5", "7 w 1 -> 1 ok 3-4"}, ProcessOrder,
		},
		"indices order the completions": {
			write(7, `,"index":1`) + write(7, `,"index":2`) + write(3, `,"index":0`),
			[]string{"3 w 1 -> 1 ok 0-2", "7 w 1 -> 1 ok 1-3", "7 w 1 -> 1 ok 4-5"}, RealTime,
		},
		"so do times": {
			write(7, `,"time":20`) + write(7, `,"time":30`) + write(3, `,"time":10`),
			[]string{"3 w 1 -> 1 ok 0-2", "7 w 1 -> 1 ok 1-3", "7 w 1 -> 1 ok 4-5"}, RealTime,
		},
		"start and end": {
			write(7, `,"start":30,"end":40`) + write(3, `,"start":10,"end":20`),
			[]string{"3 w 1 -> 1 ok 0-1", "7 w 1 -> 1 ok 2-3"}, RealTime,
		},
		"other names, and units": {
			write(7, `,"start_ms":3,"endUs":4000`) + write(3, `,"invoke_time":10,"time":2000000`),
			[]string{"3 w 1 -> 1 ok 0-1", "7 w 1 -> 1 ok 2-3"}, RealTime,
		},
		"intervals that touch are concurrent": {
			write(0, `,"start":1,"end":2`) + write(1, `,"start":2,"end":3`),
			[]string{"0 w 1 -> 1 ok 0-2", "1 w 1 -> 1 ok 1-3"}, RealTime,
		},
		"unless they are of one process": {
			write(0, `,"start":1,"end":2`) + write(0, `,"start":2,"end":3`),
			[]string{"0 w 1 -> 1 ok 0-1", "0 w 1 -> 1 ok 2-3"}, RealTime,
		},
		"two processes go on at the same time": {
			write(0, `,"start":1,"end":2`) + write(0, `,"start":2,"end":3`) + write(1, `,"start":1,"end":2`) + write(1, `,"start":2,"end":3`),
			[]string{"0 w 1 -> 1 ok 0-2", "1 w 1 -> 1 ok 1-3", "0 w 1 -> 1 ok 4-6", "1 w 1 -> 1 ok 5-7"}, TiedTimes,
		},
		"a process with overlapping calls is not one": {
			write(0, `,"start":1,"end":5`) + write(0, `,"start":2,"end":3`),
			[]string{"1 w 1 -> 1 ok 0-3", "2 w 1 -> 1 ok 1-2"}, RealTime,
		},
		"an info needs no end": {
			logLine(0, "info", "w", `"value":1,"start":1`) + write(0, `,"start":2,"end":3`),
			[]string{"0 w 1 -> 1 info 0-1", "0 w 1 -> 1 ok 2-3"}, RealTime,
		},
		"beside invocations, start and end are no times": {
			logLine(0, "invoke", "w", `"value":1,"start":"a","end":"z"`) + write(0, ""),
			[]string{"0 w 1 -> 1 ok 0-1"}, RealTime,
		},
	} {
		t.Run(name, func(t *testing.T) {
			h, _ := read(t, c.text, ReadOptions{})
			same(t, c.want, operations(h))
			same(t, c.order, h.Order)
			checkHistory(t, h)
		})
	}
}

func TestRelaxedKeepsTheOrderOfOneProcess(t *testing.T) {
	w := `"value":1`
	h, _ := read(t, logLine(0, "ok", "w", w)+logLine(0, "ok", "w", w)+logLine(1, "ok", "w", w)+logLine(1, "ok", "w", w), ReadOptions{})
	relaxed, original := h.Relaxed(1)
	same(t, []string{"0 w 1 -> 1 ok 0-5", "1 w 1 -> 1 ok 1-3", "0 w 1 -> 1 ok 2-6", "1 w 1 -> 1 ok 4-7"}, operations(relaxed))
	same(t, map[int]int{0: 0, 1: 1, 2: 3, 4: 6}, original)
}

func TestPorcupineOperations(t *testing.T) {
	for fields, want := range map[string]string{
		`"Input":{"Op":"Put","Key":"k","Value":"a"},"Output":{"Value":""},"Return":9`:       "writek a -> a ok",
		`"Input":{"Op":0,"Key":"k","Value":""},"Output":{"Value":"a"},"Return":9`:           "readk <nil> -> a ok",
		`"Input":{"Op":2,"Key":"k","Value":"a"},"Output":null,"Return":9,"Metadata":"x"`:    "appendk a -> a ok",
		`"Input":{"op":"get"},"Output":7,"Return":9`:                                        "read <nil> -> 7 ok",
		`"Input":{"Op":0,"Arg1":0,"Arg2":0},"Output":{"Exists":false,"Value":0},"Return":9`: "read <nil> -> <nil> ok",
		`"Input":{"Op":2,"Arg1":3,"Arg2":4},"Output":{"Ok":true,"Value":0},"Return":9`:      "cas [3 4] -> [3 4] ok",
		`"Input":{"Op":"cas","From":3,"To":4},"Output":{"Ok":false},"Return":9`:             "cas [3 4] -> [3 4] fail",
		`"Input":{"Op":"put","Value":1},"Output":{"Unknown":true},"Return":9`:               "write 1 -> 1 info",
		`"Input":{"Op":"put","Value":1},"Output":{"Err":"timeout"},"Return":9`:              "write 1 -> 1 info",
		`"Input":{"Op":"put","Value":1},"Output":{"Ok":false},"Return":9`:                   "write 1 -> 1 info",
		`"Input":{"Op":"get"},"Output":{"Err":"ErrNoKey"},"Return":9`:                       "read <nil> -> <nil> ok",
		`"Input":{"Op":"put","Value":1},"Output":null,"Return":9223372036854775807`:         "write 1 -> 1 info",
		`"Input":{"Op":"put","Value":1},"Output":null,"Return":-1`:                          "write 1 -> 1 info",
	} {
		h, _ := read(t, `{"ClientId":4,"Call":5,`+fields+"}", ReadOptions{})
		h.Pairs[0].F = Function(h.Pairs[0].F)
		same(t, []string{"4 " + want + " 0-1"}, operations(h))
	}
}

func TestOneLineErrors(t *testing.T) {
	good := logLine(0, "ok", "w", `"value":1,"start":1,"end":2`)
	for text, want := range map[string]string{
		good + logLine(0, "ok", "w", `"value":1,"start":9,"end":8`):              "h:2:1: the operation ends before it starts",
		good + logLine(0, "ok", "w", `"value":1`):                                "h:2:1: the operation has no start time",
		good + logLine(0, "ok", "w", `"value":1,"start":3`):                      `h:2:1: the operation has a start time ("start") but no end time`,
		good + logLine(0, "ok", "w", `"value":1,"start":"soon","end":8`):         `h:2:1: invalid start "soon"`,
		good + `{"process":0,"type":"ok","f":"w","value":1` + "\n" + good + good: "h:2:1: unterminated operation",

		`{"Input":5,"Call":1,"Return":2}`:                                        "invalid Input",
		`{"Input":{"Op":7},"Call":1,"Return":2}`:                                 "invalid Op",
		`{"Input":{"Op":1,"Value":"a","Version":3},"Call":1,"Return":2}`:         `unknown field "version" in Input`,
		`{"Input":{"Op":"get"},"Output":{"Result":"a"},"Call":1,"Return":2}`:     `unknown field "result" in Output`,
		`{"Input":{"Op":"cas","From":1,"To":2},"Output":{},"Call":1,"Return":2}`: "missing its result",
	} {
		if _, _, err := Read(strings.NewReader(text), "h", ReadOptions{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\n got %v\nwant %s", text, err, want)
		}
	}
}

func TestWhichErrorsAreResponses(t *testing.T) {
	for text, want := range map[string]responseKind{
		`[:key-does-not-exist "no such key"]`: keyAbsent, `:not-found`: keyAbsent, `"NOT_FOUND"`: keyAbsent, `"key not found"`: keyAbsent,
		`20`: keyAbsent, `[20 "gone"]`: keyAbsent, `{:code 20, :text "gone"}`: keyAbsent, `{:type :not-found}`: keyAbsent,
		`[:precondition-failed "1 is not 2"]`: mismatch, `22`: mismatch, `:value-mismatch`: mismatch,

		`:net-timeout`: noResponse, `[:node-not-found "n9"]`: noResponse, `"leader not found"`: noResponse, `[11 "not found"]`: noResponse,
		`[:unknown "not found"]`: noResponse, `:generation-mismatch`: noResponse, `200`: noResponse, `{:code 11, :tries 20}`: noResponse,
	} {
		for _, file := range []string{
			"{:process 0 :type :invoke :f :cas :value [1 2]}\n{:process 0 :type :fail :f :cas :value [1 2] :error " + text + "}\n",
			"0\t:invoke\t:cas\t[1 2]\n0\t:fail\t:cas\t[1 2]\t" + strings.ReplaceAll(text, `"`, "") + "\n",
		} {
			if strings.HasPrefix(file, "0") && strings.HasPrefix(text, "{") {
				continue // a log prints maps in a form that cannot be read back
			}
			h, _ := read(t, file, ReadOptions{})
			got := noResponse
			if p := h.Pairs[0]; p.ConditionFailed {
				got = mismatch
			} else if p.Outcome == OK && p.F == "read" && p.Output == nil {
				got = keyAbsent
			}
			if got != want {
				t.Errorf("%s: response %d, expected %d", file, got, want)
			}
		}
	}
}
