package history

import (
	"strings"
	"testing"
	"testing/iotest"
)

// The same history, with the names of capsize and those of Jepsen, and as other programs write numbers.
func TestFieldsHaveTheSameMeaningInEveryForm(t *testing.T) {
	want := []Pair{
		{Index: 0, End: 1, F: "write", Key: "a", Node: "n1", Input: int64(12), Output: int64(12), Outcome: OK, Call: 10, Due: 10, Return: 20, Revision: 3},
		{Index: 2, End: 3, Process: 1, F: "read", Key: "a", Outcome: Fail, Call: 30, Due: 30, Return: 40, Error: "late"},
	}
	for name, text := range map[string]string{
		"short names": `{"i":0,"t":10,"p":0,"type":"invoke","f":"write","k":"a","v":12,"node":"n1"}
{"i":1,"t":20,"p":0,"type":"ok","f":"write","k":"a","v":12,"rev":3}
{"i":2,"t":30,"p":1,"type":"invoke","f":"read","k":"a"}
{"i":3,"t":40,"p":1,"type":"fail","f":"read","k":"a","err":"late"}`,
		"both, and numbers in every form": `{"index":"0","t":"10","process":0.0,"type":"invoke","f":"write","key":"a","v":12.0,"node":"n1"}
{"i":1.0,"time":20.0,"p":"0","type":"ok","f":"write","k":"a","value":12,"rev":3}
{"i":2,"time":"30.0","process":"1","type":"invoke","f":"read","k":"a"}
{"index":3,"t":40,"p":1,"type":"fail","f":"read","key":"a","error":"late"}`,
		"other letters": `{"Index":0,"Time":10,"Process":0,"Type":"Invoke","F":"write","Key":"a","Value":12,"Node":"n1"}
{"Index":1,"Time":20,"Process":0,"Type":"OK","F":"write","Key":"a","Value":12,"Rev":3}
{"Index":2,"Time":30,"Process":1,"Type":"Invoke","F":"read","Key":"a"}
{"Index":3,"Time":40,"Process":1,"Type":"Fail","F":"read","Key":"a","Error":"late"}`,
		"EDN": `{:i 0 :t 10.0 :p 0 :type :invoke :f :write :k :a :v 12.0 :node :n1}
{:index 1 :time 20 :process "0" :type :ok :f :write :key "a" :value 12 :capsize/rev 3}
{:i 2 :t 30 :p 1 :type :invoke :f :read :k :a}
{:i 3 :t 40 :p 1.0 :type :fail :f :read :k :a :err :late}`,
	} {
		h, _ := read(t, text, ReadOptions{})
		t.Run(name, func(t *testing.T) { same(t, want, h.Pairs) })
	}
}

// A file that begins as capsize writes it may go on in another way.
func TestForeignFieldFarBehind(t *testing.T) {
	text := string(sampleLines(20_000, 1))
	more := `{"i":90000,"t":90000000000,"p":70,"type":"invoke","f":"write","key":"z","v":1}` + "\n"
	h, format := read(t, text+more, ReadOptions{})
	if last := h.Pairs[len(h.Pairs)-1]; format != FormatJSONL || last.Key != "z" {
		t.Errorf("%s: %+v", format, last)
	}
	own, format := read(t, text, ReadOptions{})
	if format != FormatJSONL {
		t.Error(format)
	}
	same(t, own.Pairs, h.Pairs[:len(h.Pairs)-1])
}

// A value that is called otherwise must not be taken as none.
func TestValuesThatAreNotUnderstood(t *testing.T) {
	write := `{"process":0,"type":"invoke","f":"write","value":1,"host":"a"}` + "\n" + `{"process":0,"type":"ok","f":"write","host":"a","took":5}` + "\n"
	ask := `{"process":0,"type":"invoke","f":"read","host":"a"}` + "\n"
	for answer, want := range map[string]string{
		`{"process":0,"type":"ok","f":"read","value":1,"host":"a","took":5}`:                       "",
		`{"process":0,"type":"ok","f":"read","host":"a"}`:                                          "",
		`{"process":0,"type":"ok","f":"read","host":"a","found":false}`:                            "",
		`{"process":0,"type":"fail","f":"read","host":"a","reason":"late"}`:                        "",
		`{"process":0,"type":"ok","f":"read","host":"a","result":1}`:                               "result",
		`{"process":0,"type":"ok","f":"read","value":null,"output":[1],"host":"a"}`:                "output",
		`{"process":0,"type":"ok","f":"read","value":1}` + ask + `{"process":0,"type":"ok","x":1}`: "x",
	} {
		_, _, err := Read(strings.NewReader(write+ask+answer), "h", ReadOptions{})
		switch {
		case want == "" && err != nil:
			t.Errorf("%s: %v", answer, err)
		case want != "" && (err == nil || !strings.Contains(err.Error(), `has no "value" field, and its value may be in an unknown field (`+want+")")):
			t.Errorf("%s: %v", answer, err)
		}
	}
}

// What only one of the two records of an operation says counts for both.
func TestKeyInOneRecordOnly(t *testing.T) {
	call, end := `{"i":0,"t":1,"p":0,"type":"invoke","f":"write","v":1,"k":"a"}`, `{"i":1,"t":2,"p":0,"type":"ok","f":"write","k":"b"}`
	for _, text := range []string{strings.Replace(call, `,"k":"a"`, "", 1) + end, call + strings.Replace(end, `,"k":"b"`, "", 1)} {
		if h, _ := read(t, strings.Replace(text, "}{", "}\n{", 1), ReadOptions{}); h.Pairs[0].Key == "" {
			t.Errorf("%s: %+v", text, h.Pairs[0])
		}
	}
	_, _, err := Read(strings.NewReader(call+"\n"+end), "h", ReadOptions{})
	if err == nil || err.Error() != `h:2:1: process 0 invokes write on key "a" but completes it on key "b"` {
		t.Error(err)
	}
}

func TestProcessesWithNames(t *testing.T) {
	h, _ := read(t, `{"process":"left","type":"invoke","f":"write","value":1}
{"process":"right","type":"invoke","f":"read"}
{"process":"left","type":"ok","f":"write","value":1}`, ReadOptions{})
	same(t, []string{"0 write 1 -> 1 ok 0-2", "1 read <nil> -> <nil> info 1--1"}, operations(h))
	same(t, "assigned numbers to the named processes: left is 0, right is 1", h.Notes[1])
}

// An operation may lie across the end of what was read so far at any byte.
func TestOperationsAcrossReads(t *testing.T) {
	for _, text := range []string{
		ednOps("write [1 #{2} #_3 \"a\\n\\u00e9\\ud83d\\ude00\" :k \\b #t 4]", "read nil ; }\n"), "[" + elleInvoke + "," + elleOK + "]",
		"INFO x\n3 :invoke :write [1 2]\n3 :ok :write [1 2]\n",
	} {
		want, format := read(t, text, ReadOptions{})
		h, _, err := Read(iotest.OneByteReader(strings.NewReader(text)), "h", ReadOptions{Format: format})
		if err != nil {
			t.Fatal(err)
		}
		same(t, want.Pairs, h.Pairs)
	}
}

func TestErrorsFarBehindHaveTheirPlace(t *testing.T) {
	line := "{:type :info, :f :read, :process 0, :value \"" + strings.Repeat("x", 1000) + "\"}"
	for _, between := range []string{"\n", " "} {
		text := strings.Repeat(line+between, 2000)
		_, _, err := Read(strings.NewReader(text+"{:type :done}"), "h", ReadOptions{Format: FormatEDN})
		want := "h:2001:1: "
		if between == " " {
			want = "h:1:2094001: "
		}
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v, expected it in %s", err, want)
		}
	}
	_, _, err := Read(endless{}, "h", ReadOptions{Format: FormatEDN})
	if err == nil || !strings.Contains(err.Error(), "the operation does not end within the size limit of 64 MB") {
		t.Error(err)
	}
}
