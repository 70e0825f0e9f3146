package history

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// lines turns lines such as "0 invoke write [7 3]" into operations as Jepsen writes them.
func ednLines(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		part := strings.SplitN(strings.TrimSpace(line), " ", 4)
		b.WriteString("{:process " + part[0] + ", :type :" + part[1] + ", :f :" + part[2] + ", :value " + part[3] + "}\n")
	}
	return b.String()
}

// understood is a history, what its operations mean, and a part of the note that says what was guessed.
type understood struct {
	text string
	want []string
	note string
}

func (c understood) test(t *testing.T) {
	t.Helper()
	h, _ := read(t, ednLines(c.text), ReadOptions{})
	same(t, c.want, operations(h))
	checkHistory(t, h)
	notes := strings.Join(h.Notes[2:], "\n") // the first two are on the format and on times
	if !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
		t.Errorf("notes %q, expected %q", notes, c.note)
	}
}

func TestKeysAndVersionsInValues(t *testing.T) {
	for name, c := range map[string]understood{
		"a read of all keys that timed out is left out": {
			"0 invoke write [a 1]\n0 ok write [a 1]\n0 invoke read nil\n0 info read nil\n0 invoke read [a nil]\n0 ok read [a 1]",
			[]string{"0 writea 1 -> 1 ok 0-1", "0 reada <nil> -> 1 ok 4-5"},
			"1 operation was ignored because of a missing key, starting with operation 2 (read)",
		},
		"so is a write that failed": {
			"0 invoke write 1\n0 fail write 1\n0 invoke read [a nil]\n0 ok read [a nil]",
			[]string{"0 reada <nil> -> <nil> ok 2-3"}, "starting with operation 0 (write)",
		},
		"versions of etcd": {
			"0 invoke write [a [nil 4]]\n0 ok write [a [1 4]]\n0 invoke cas [a [nil [4 5]]]\n0 info cas [a [nil [4 5]]]\n1 invoke read [a [nil nil]]\n1 ok read [a [2 5]]",
			[]string{"0 writea 4 -> 4 ok 0-1", "0 casa [4 5] -> [4 5] info 2-3", "1 reada <nil> -> 5 ok 4-5"},
			"[version value]",
		},
		"versions behind the value, without keys": {
			"0 invoke write [4 nil]\n0 ok write [4 1]\n0 invoke read nil\n0 ok read [4 1]",
			[]string{"0 write 4 -> 4 ok 0-1", "0 read <nil> -> 4 ok 2-3"}, "[version value]",
		},
		"values that are pairs": {
			"0 invoke write [1 4]\n0 ok write [1 4]\n0 invoke read nil\n0 ok read [1 4]",
			[]string{"0 write [1 4] -> [1 4] ok 0-1", "0 read <nil> -> [1 4] ok 2-3"}, "",
		},
		"a compare-and-set from nothing": {
			"0 invoke cas [nil 4]\n0 ok cas [nil 4]\n0 invoke read nil\n0 ok read 4",
			[]string{"0 cas [<nil> 4] -> [<nil> 4] ok 0-1", "0 read <nil> -> 4 ok 2-3"}, "",
		},
	} {
		t.Run(name, c.test)
	}
}

func TestWriteWithoutKeyAmongKeysIsUnclear(t *testing.T) {
	h, _ := read(t, ednLines("0 invoke write 2\n0 ok write 2\n0 invoke read [a nil]\n0 ok read [a 1]"), ReadOptions{})
	same(t, "reads are invoked with [key nil], but the value of operation 0 (write) has no key: 2", h.Unclear)
	same(t, []string{"0 write 2 -> 2 ok 0-1", "0 read [a <nil>] -> [a 1] ok 2-3"}, operations(h))
}

func TestIndependentNeedsSomeKey(t *testing.T) {
	_, _, err := Read(strings.NewReader(ednLines("0 invoke read nil\n0 ok read 1")), "h", ReadOptions{Independent: true})
	if err == nil || !strings.Contains(err.Error(), "operation 0 (read) has the value nil, but a history with independent keys needs [key value] pairs") {
		t.Error(err)
	}
}

func TestAnswersTellOfCalls(t *testing.T) {
	for name, c := range map[string]understood{
		"the store chooses the element": {
			"0 invoke append nil\n0 ok append a1\n0 invoke enqueue [k nil]\n0 ok enqueue [k 7]",
			[]string{"0 append a1 -> a1 ok 0-1", "0 enqueue [k 7] -> [k 7] ok 2-3"}, "2 writes were invoked without a value",
		},
		"of a key": {
			"0 invoke enqueue [k nil]\n0 ok enqueue [k 7]\n0 invoke read [k nil]\n0 ok read [k 7]",
			[]string{"0 enqueuek 7 -> 7 ok 0-1", "0 readk <nil> -> 7 ok 2-3"}, "1 write was invoked without a value",
		},
		"true names no element": {
			"0 invoke append nil\n0 ok append true", []string{"0 append <nil> -> true ok 0-1"}, "",
		},
		"a compare-and-set says whether it took place": {
			"0 invoke cas [1 2]\n0 ok cas false\n0 invoke cas [1 2]\n0 ok cas true",
			[]string{"0 cas [1 2] -> [1 2] fail 0-1", "0 cas [1 2] -> [1 2] ok 2-3"}, "1 compare-and-set was checked as failed because the response was false",
		},
		"a write that says no": {
			"0 invoke write 5\n0 ok write false\n0 invoke write false\n0 ok write false",
			[]string{"0 write 5 -> false info 0-1", "0 write false -> false ok 2-3"}, "1 write was checked as indeterminate because the response was false",
		},
	} {
		t.Run(name, c.test)
	}
}

func TestPlainChangesOfForm(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want string
		note string
	}{
		"text for a number":      {"write 83; read \"83\"", "83 83", `the string "83" means the number 83`},
		"a number for text":      {"write \"83\"; read 83", "83 83", `the string "83" means the number 83`},
		"a keyword for text":     {"write \":a\"; read a", "a a", `the string ":a" means the string "a"`},
		"the newline of a shell": {"write a; read \"a\\n\"", "a a", `the string "a\n" means the string "a"`},
		"quotes":                 {"write a; read \"\\\"a\\\"\"", "a a", `the string "\"a\"" means the string "a"`},
		"a map":                  {"write 5; read {:value 5}", "5 5", `the list [["value",5]] means the number 5`},
		"a map in text":          {"write 5; read \"{\\\"value\\\": \\\"5\\\"}\"", "5 5", `means the number 5`},
		"a list of one":          {"write [5]; read 5", "5 5", "the list [5] means the number 5"},
		"empty text":             {"read \"\"; write a", "<nil> a", `the string "" means no value`},
		"false":                  {"dequeue false; enqueue 1", "<nil> 1", "the boolean false means no value"},
		"two changes":            {"read \"\"; write 5; read [5]", "<nil> 5 5", "the list [5] means the number 5"},

		"a version before the value":   {"write 41; read [2 41]", "41 41", "the list [2,41] means the number 41"},
		"a version beside the value":   {"write 41; read {:value 41 :version 2}", "41 41", "means the number 41"},
		"a lifetime beside the value":  {"write {:ttl 9 :value 41}; read 41", "[[ttl 9] [value 41]] 41", ""},
		"a revision behind the value":  {"write 41; read [41 2]", "41 [41 2]", ""}, // the model versioned-register
		"either may be what was meant": {"write 41; write 2; read [41 2 9]", "41 2 [41 2 9]", ""},

		"elements":        {"append 1; append 2; read [\"1\" \"2\"]", "1 2 [1 2]", `the string "1" means the number 1`},
		"a list in text":  {"append 1; read \"[1]\"", "1 [1]", `the string "[1]" means the list [1]`},
		"a list in a map": {"add a; read {:value [a]}", "a [a]", `means the list ["a"]`},
		"transactions":    {"txn [[:w x 1]]; txn [[:r x \"1\"]]", "[[w x 1]] [[r x 1]]", `the string "1" means the number 1`},
		"a counter":       {"add \"1\"; read \"3\"", "1 3", `the string "1" means the number 1`},

		"another text among numbers": {"write 83; read \"83\"; read b", "83 83 b", `the string "83" means the number 83`},
		"another number in text":     {"write 83; read \"84\"", "83 84", `the string "84" means the number 84`},
		"another number":             {"write 83; read 84", "83 84", ""},
		"another text":               {"write a; read b", "a b", ""},
		"another kind":               {"write 83; read b", "83 b", ""},
		"digits that are appended":   {"append \"1\"; append \"2\"; read \"12\"", "1 2 12", ""},
		"an unknown function":        {"report 83; read \"83\"", "83 83", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var lines, values []string
			for i, op := range strings.Split(c.text, "; ") {
				lines = append(lines, fmt.Sprintf("%d invoke %s\n%d ok %s", i, op, i, op))
			}
			h, _ := read(t, ednLines(strings.Join(lines, "\n")), ReadOptions{})
			checkHistory(t, h)
			for _, p := range h.Pairs {
				values = append(values, fmt.Sprint(p.Output))
			}
			same(t, c.want, strings.Join(values, " "))
			if notes := strings.Join(h.Notes[2:], "\n"); !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
				t.Errorf("notes %q, expected %q", notes, c.note)
			}
		})
	}
}

func TestLostAnswers(t *testing.T) {
	for name, c := range map[string]understood{
		"what was read is its element": {
			"0 invoke append nil\n0 info append nil\n1 invoke read nil\n1 ok read [a]",
			[]string{"0 append a -> <nil> info 0-1", "1 read <nil> -> [a] ok 2-3"}, "1 read result was attributed to an indeterminate write because no other write matches (for example, a)",
		},
		"the order of the list tells whose is whose": {
			"0 invoke append nil\n1 invoke append nil\n2 invoke read nil\n2 ok read [a b]",
			[]string{"0 append a -> <nil> info 0--1", "1 append b -> <nil> info 1--1", "2 read <nil> -> [a b] ok 2-3"}, "2 read results were attributed",
		},
		"there are fewer than what was read": {
			"0 invoke enqueue nil\n1 invoke dequeue nil\n1 ok dequeue 7\n1 invoke dequeue nil\n1 ok dequeue 8",
			[]string{"0 enqueue 7 -> <nil> info 0--1", "1 dequeue <nil> -> 7 ok 1-2", "1 dequeue <nil> -> 8 ok 3-4"}, "1 read result was attributed",
		},
		"it was called too late": {
			"1 invoke read nil\n1 ok read [a]\n0 invoke append nil\n0 info append nil",
			[]string{"1 read <nil> -> [a] ok 0-1", "0 append (never read: 2) -> <nil> info 2-3"}, "",
		},
		"of another key": {
			"0 invoke enqueue [x nil]\n1 invoke read [y nil]\n1 ok read [y [a]]",
			[]string{"0 enqueuex (never read: 0) -> <nil> info 0--1", "1 ready <nil> -> [a] ok 1-2"}, "2 independent keys",
		},
		"an answer that does not name it": {
			"0 invoke append nil\n0 ok append true\n1 invoke read nil\n1 ok read [a]",
			[]string{"0 append a -> true info 0-1", "1 read <nil> -> [a] ok 2-3"}, "1 read result was attributed",
		},
		"nil is what a register can be set to": {
			"0 invoke write nil\n0 info write nil\n1 invoke read nil\n1 ok read 7",
			[]string{"0 write <nil> -> <nil> info 0-1", "1 read <nil> -> 7 ok 2-3"}, "",
		},
	} {
		t.Run(name, c.test)
	}
}

func TestAnswersOfCounters(t *testing.T) {
	for text, want := range map[string]string{
		"0 invoke add nil\n0 ok add 3\n0 invoke add nil\n0 ok add 4\n1 invoke read nil\n1 ok read 7":       "",
		"0 invoke add nil\n0 ok add 3\n0 invoke add nil\n0 info add nil\n1 invoke read nil\n1 ok read 7":   "an add operation has no amount in its invocation or its response, so the counter's value is unknown",
		"0 invoke add nil\n0 ok add 1\n0 invoke add nil\n0 ok add 2\n1 invoke read nil\n1 ok read 2":       "it is unclear whether add operations return the amount added or the counter's new value",
		"0 invoke add nil\n0 ok add nil\n0 invoke add nil\n0 info add nil\n1 invoke read nil\n1 ok read 2": "",
		"0 invoke add 2\n0 ok add 2\n0 invoke add 3\n0 ok add 3\n1 invoke read nil\n1 ok read 2":           "",
	} {
		h, _ := read(t, ednLines(text), ReadOptions{})
		same(t, want, h.Unclear)
	}
}

func TestLiteralValues(t *testing.T) {
	for _, text := range []string{
		"0 invoke write 83\n0 ok write 83\n0 invoke read nil\n0 ok read \"83\"", "0 invoke cas [1 2]\n0 ok cas false",
		"0 invoke append nil\n0 info append nil\n1 invoke read nil\n1 ok read [a]",
	} {
		h, _ := read(t, ednLines(text), ReadOptions{Literal: true})
		other, _ := read(t, ednLines(text), ReadOptions{})
		if cmp.Equal(h.Pairs, other.Pairs) || len(h.Notes) != 2 {
			t.Errorf("%s: %v %q", text, operations(h), h.Notes)
		}
	}
}
