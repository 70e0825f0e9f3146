package history

import (
	"strings"
	"testing"
)

func TestReadLogs(t *testing.T) {
	h, format := read(t, "INFO  jepsen.core - Running test\r\n"+
		"INFO  jepsen.util - 0\t:invoke\t:write\t4\n"+
		"2023-01-30 20:00:09,733{GMT}\tINFO\t[jepsen worker 3] jepsen.util: 3\t:invoke\t:read\tnil\n"+
		"INFO [2023-01-30 20:00:10,213] jepsen nemesis - jepsen.util :nemesis\t:info\t:start\t\"Cut off n1\"\n"+
		"WARN the worker said :ok and 3 :ok things\n"+
		"3 :ok :read 4\n"+
		"INFO  jepsen.util - 0\t:info\t:write\t:timed-out\n"+
		"10   :invoke :cas   [1 2]   \r\n"+
		"10   :fail   :cas   [1 2]\t[:conflict \"no\"]\n"+
		"12 :invoke :txn [[:append 1 2] [:r 1 nil]]\n"+
		"12 :fail :txn java.net.SocketTimeoutException: Read [timed out\n", ReadOptions{})
	if format != FormatLog {
		t.Errorf("format %s", format)
	}
	same(t, []Pair{
		{Index: 0, End: 4, F: "write", Input: int64(4), Outcome: Info, Return: 4, Error: "timed-out"},
		{Index: 1, End: 3, Process: 3, F: "read", Output: int64(4), Outcome: OK, Call: 1, Return: 3, Due: 1},
		{Index: 5, End: 6, Process: 10, F: "cas", Input: []int64{1, 2}, Output: []int64{1, 2}, Outcome: Fail, Call: 5, Return: 6, Due: 5, Error: `[:conflict "no"]`},
		{Index: 7, End: 8, Process: 12, F: "txn", Input: []any{[]any{"append", int64(1), int64(2)}, []any{"r", int64(1), nil}}, Outcome: Fail,
			Call: 7, Return: 8, Due: 7, Error: "java.net.SocketTimeoutException: Read [timed out"},
	}, h.Pairs)
	if len(h.Strikes) != 1 || h.Strikes[0].Detail != "Cut off n1" {
		t.Errorf("%+v", h.Strikes)
	}
}

func TestLogErrors(t *testing.T) {
	for text, want := range map[string]string{
		"hello\nworld\n":          "h:3:1: found the end of the line, expected " + anOperation,
		"x\n3 :invoke :w [1\nx\n": "h:2:16: found the end of the line, expected ']'",
		"INFO - 3 :invoke :w )\n": "h:1:21: found ')', expected a value",
	} {
		_, _, err := Read(strings.NewReader(text), "h", ReadOptions{Format: FormatLog})
		if err == nil || err.Error() != want {
			t.Errorf("%q\n got %v\nwant %s", text, err, want)
		}
	}
	h, _ := read(t, "3 :invoke :w 1\n3 :ok :w [1", ReadOptions{})
	if len(h.Pairs) != 1 || h.Pairs[0].End != -1 || !strings.Contains(strings.Join(h.Notes, "\n"), "the file is truncated") {
		t.Errorf("torn: %+v", h)
	}
	h, _ = read(t, "3 :invoke :r nil\n3 :ok :r 12", ReadOptions{})
	if notes := strings.Join(h.Notes, "\n"); !strings.Contains(notes, "so its value may be truncated") {
		t.Errorf("12 may have been 123: %s", notes)
	}
}

func TestReadPorcupine(t *testing.T) {
	text := `{:process 4, :type :invoke, :f :append, :key "7", :value "x 4 0 y"}
{:process 0, :type :invoke, :f :get, :key "7", :value nil}
{:process 4, :type :ok, :f :append, :key "7", :value "x 4 0 y"}
{:process 0, :type :ok, :f :get, :key "7", :value "x 4 0 y"}
`
	told, _ := read(t, text, ReadOptions{Format: FormatPorcupine})
	guessed, _ := read(t, text, ReadOptions{})
	same(t, told.Pairs, guessed.Pairs)
	same(t, []string{"4 append7 x 4 0 y -> x 4 0 y ok 0-2", "0 get7 <nil> -> x 4 0 y ok 1-3"}, operations(told))
}
