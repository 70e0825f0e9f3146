package history

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

const (
	lineInvoke = `{"i":0,"t":5,"p":0,"type":"invoke","f":"write","k":"x","v":1,"node":"n1"}` + "\n"
	lineOK     = `{"i":1,"t":9,"p":0,"type":"ok","f":"write","k":"x","v":1,"node":"n1","rev":3}` + "\n"
)

func TestReadJSONLErrors(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"empty":        {"", "h.jsonl:1:1: the file is empty: expected at least one operation"},
		"blank":        {"\n\n \n", "h.jsonl:3:1: the file contains only blank lines (3): expected at least one operation"},
		"binary":       {"\x7fELF\x02\x01\x01\x00\x00", "h.jsonl:1:8: found a NUL byte: this is a binary file, but a history must be text"},
		"zip":          {"PK\x03\x04", "h.jsonl:1:1: this is a zip archive: extract it first"},
		"torn only":    {`{"i":0,"t":`, "h.jsonl:1:12: found the end of the line, expected a time in nanoseconds"},
		"broken line":  {lineInvoke + "{\"i\":1,\n" + lineOK, "h.jsonl:2:8: found the end of the line, expected a quoted field name"},
		"nul later":    {lineInvoke + "\x00\x00\n" + lineOK, `h.jsonl:2:1: found a NUL byte (is this a text file?), expected an operation such as {"i":0,"t":0,"p":0,"type":"invoke","f":"read"}`},
		"not invoked":  {lineOK, "h.jsonl:1:1: process 0 completes write (ok) without a matching invocation"},
		"twice":        {lineInvoke + strings.Replace(lineInvoke, `"i":0`, `"i":1`, 1), "h.jsonl:2:1: process 0 invokes write while its write (index 0) is still in progress"},
		"other f":      {lineInvoke + strings.Replace(lineOK, `"write"`, `"read"`, 1), "h.jsonl:2:1: process 0 invokes the operation write, but its completion is for the operation read"},
		"time back":    {lineInvoke + strings.Replace(lineOK, `"t":9`, `"t":4`, 1), "h.jsonl:2:1: time 4 ns is earlier than the time on the previous line (5 ns)"},
		"index back":   {lineInvoke + strings.Replace(lineOK, `"i":1`, `"i":0`, 1), "h.jsonl:2:1: index 0 comes after index 0, but indices must increase"},
		"broken, last": {lineInvoke + "{\"i\":1\n", "h.jsonl:2:7: found the end of the line, expected ',' or '}'"},
	} {
		_, err := ReadJSONL(strings.NewReader(c.text), "h.jsonl")
		if err == nil {
			t.Errorf("%s: was taken", name)
			continue
		}
		if got := err.Error(); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

// A long file is decoded in parts at the same time: the first error counts, with its line in the file.
func TestErrorsInALongFile(t *testing.T) {
	lines := bytes.SplitAfter(sampleLines(20_000, 1), []byte("\n"))
	lines[30_000], lines[39_000] = []byte("{\n"), []byte("[\n")
	_, err := ReadJSONL(bytes.NewReader(bytes.Join(lines, nil)), "h")
	if err == nil || !strings.HasPrefix(err.Error(), "h:30001:2: found the end of the line") {
		t.Error(err)
	}
	lines[30_000] = lines[29_998] // an index that goes backwards is seen after the decoding
	_, err = ReadJSONL(bytes.NewReader(bytes.Join(lines, nil)), "h")
	if err == nil || !strings.HasPrefix(err.Error(), "h:30001:1: index 29998 comes after index 29999") {
		t.Error(err)
	}
	h, err := ReadJSONL(bytes.NewReader(bytes.Join(append(lines[:29_000], []byte(`{"i":`)), nil)), "h")
	if err != nil || h.Lines != 29_000 || len(h.Notes) != 1 || !strings.HasPrefix(h.Notes[0], "h:29001: the last line") {
		t.Errorf("%d lines, notes %q, %v", h.Lines, h.Notes, err)
	}
}

// endless is a line that does not end.
type endless struct{}

func (endless) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

func TestReadersThatMisbehave(t *testing.T) {
	_, err := ReadJSONL(endless{}, "h")
	if err == nil || !strings.Contains(err.Error(), "h:1:67108865: the line is longer than 64 MB") {
		t.Errorf("endless line: %v", err)
	}
	broken := io.MultiReader(strings.NewReader(lineInvoke), readerFunc(func([]byte) (int, error) { return 0, os.ErrPermission }))
	if _, err := ReadJSONL(broken, "h"); err == nil || err.Error() != "cannot read h: permission denied" {
		t.Errorf("broken reader: %v", err)
	}
	if _, err := ReadJSONL(readerFunc(func([]byte) (int, error) { return 0, nil }), "h"); err == nil {
		t.Error("a reader that returns nothing for ever was read")
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// A harness may be killed at any byte. Every cut of a file must be readable, except where nothing is left.
func TestEveryCutIsReadable(t *testing.T) {
	text := lineInvoke + lineOK + strings.NewReplacer(`"i":0`, `"i":2`, `"t":5`, `"t":10`).Replace(lineInvoke)
	first := strings.IndexByte(text, '\n')
	for cut := first; cut <= len(text); cut++ {
		h, err := ReadJSONL(strings.NewReader(text[:cut]), "h")
		if err != nil {
			t.Fatalf("cut at %d: %v", cut, err)
		}
		complete := strings.Count(text[:cut], "\n")
		if cut < len(text) && text[cut] == '\n' {
			complete++ // all there but the newline
		}
		if h.Lines != complete {
			t.Errorf("cut at %d: %d lines, want %d", cut, h.Lines, complete)
		}
		torn := cut < len(text) && text[cut] != '\n' && text[cut-1] != '\n'
		if got := len(h.Notes) == 1 && strings.HasPrefix(h.Notes[0], fmt.Sprintf("h:%d: the last line is incomplete", complete+1)); got != torn {
			t.Errorf("cut at %d: notes %q", cut, h.Notes)
		}
	}
}

func TestReadJSONLPairs(t *testing.T) {
	text := "\xef\xbb\xbf" + strings.ReplaceAll(lineInvoke+"\n"+lineOK, "\n", "\r\n") +
		`{"p":4,"type":"invoke","f":"read","k":"x","final":true}` + "\n"
	h, err := ReadJSONL(strings.NewReader(text), "h")
	if err != nil {
		t.Fatal(err)
	}
	want := History{
		Pairs: []Pair{
			{Index: 0, End: 1, F: "write", Key: "x", Node: "n1", Input: int64(1), Output: int64(1), Outcome: OK, Call: 5, Return: 9, Due: 5, Revision: 3},
			{Index: 2, End: -1, Process: 4, F: "read", Key: "x", Call: 10, Due: 10, Final: true},
		},
		Lines: 3,
		Notes: []string{`1 line was recorded without an index ("i") or a time ("t") and kept in file order`},
	}
	if diff := cmp.Diff(want, h); diff != "" {
		t.Error(diff)
	}
}

func TestWriteJSONLGivesTheLinesBack(t *testing.T) {
	text := sampleLines(3000, 7)
	h, err := ReadJSONL(bytes.NewReader(text), "h")
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := Write(&out, h, FormatJSONL); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(out.Bytes(), text) {
		t.Error("the lines differ")
	}
	if err := Write(failing{}, h, FormatJSONL); err == nil {
		t.Error("a writer that fails was written to")
	}
}

type failing struct{}

func (failing) Write([]byte) (int, error) { return 0, os.ErrClosed }

// Lists read of one key share memory, and must not see each other's future or a rival's.
func TestSharedListsStayApart(t *testing.T) {
	d := decoder{in: newInterner()}
	list := func(from, to int64) (l []int64) {
		for ; from < to; from++ {
			l = append(l, from)
		}
		return l
	}
	reads := [][]int64{list(0, 6), list(0, 5), list(0, 9), append(list(0, 6), 70, 71), list(0, 12), list(0, 9), list(3, 20), {}, {1}, list(0, 9)}
	var got [][]int64
	for _, l := range reads {
		var op Op
		if p := d.line(AppendJSON(nil, Op{F: "read", Key: "k", Value: l}), &op); p != nil {
			t.Fatal(p)
		}
		got = append(got, op.Value.([]int64))
	}
	if diff := cmp.Diff(reads, got); diff != "" {
		t.Error(diff)
	}
	if &got[1][0] != &got[0][0] || &got[8][0] == &got[2][0] {
		t.Error("beginnings share no memory, or strangers do")
	}
	for i := range got {
		if len(got[i]) > 0 {
			_ = append(got[i], -1)
		}
	}
	if diff := cmp.Diff(reads, got); diff != "" {
		t.Error("appending to one list changed another: " + diff)
	}
}

// A value means the same whatever was read before it.
func TestValuesDoNotDependOnOthers(t *testing.T) {
	if testing.Short() {
		t.Skip("decodes thousands of random values")
	}
	rng := rand.New(rand.NewPCG(5, 5))
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	numbers := func() string {
		list := "1, 2,3,4,5,6,7,8,9,10,11,12"[:rng.IntN(28)]
		return "[" + strings.TrimRight(list, ", ") + pick("", "", "", "2", ",13", ",13,14", ",3.0", `,"]"`, ",[3,4]", " ") + "]"
	}
	d, known := decoder{in: newInterner()}, newInterner()
	for range testtier.Sweep(10_000, 50_000) {
		var steps []string
		for range 1 + rng.IntN(3) {
			steps = append(steps, fmt.Sprintf(`[%s,%s,%s]`, pick(`"r"`, `"append"`), pick("1", `"a"`, `"]"`, `[1]`), pick("null", "5", numbers())))
		}
		value := pick(numbers(), "["+strings.Join(steps, pick(",", " , "))+"]")
		line := []byte(`{"p":0,"type":"ok","f":"f","k":"` + pick("x", "y") + `","v":` + value + "}")
		want, wrong := parseLine(line)
		var got Op
		if p := d.line(line, &got); (p != nil) != (wrong != nil) {
			t.Fatalf("%s: %v, and alone %v", line, p, wrong)
		} else if p == nil && !cmp.Equal(want, got) {
			t.Fatalf("%s: %s", line, cmp.Diff(want, got))
		}
		others := forms{decoder: decoder{in: known, b: []byte(value)}, json: true}
		alone := forms{decoder: decoder{in: new(interner), b: []byte(value)}, json: true}
		v, p := others.form(1)
		if w, wrong := alone.form(1); (p != nil) != (wrong != nil) || p == nil && !cmp.Equal(v, w) {
			t.Fatalf("%s: %v (%v), and alone %v (%v)", value, v, p, w, wrong)
		}
	}
}

// sampleLines is a history as a run records it: 5 clients, rotating keys, register operations.
func sampleLines(ops int, seed uint64) []byte {
	rng := rand.New(rand.NewPCG(seed, 1))
	var out []byte
	now, index, value := time.Duration(0), 0, int64(0)
	open := make([]Op, 5)
	for done := 0; done < ops; {
		p := rng.IntN(len(open))
		now += time.Duration(rng.IntN(100_000))
		op := open[p]
		if op.F == "" {
			value++
			op = Op{Process: p, Type: Invoke, F: "read", Key: fmt.Sprintf("k%d", done/300), Node: fmt.Sprintf("n%d", p)}
			switch rng.IntN(3) {
			case 0:
				op.F, op.Value = "write", value
			case 1:
				op.F, op.Value = "cas", []int64{value - 1, value}
			}
			open[p] = op
		} else {
			op.Type, op.Revision = OK, int64(index)
			if op.F == "read" {
				op.Value = value
			}
			open[p] = Op{}
			done++
		}
		op.Index, op.Time = index, now
		index++
		out = AppendJSON(out, op)
	}
	return out
}

func TestReadFileOfLinesFromDisk(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	if err := os.WriteFile(path, sampleLines(5000, 1), 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	h, err := ReadJSONL(f, path)
	if err != nil || len(h.Pairs) < 5000 {
		t.Fatalf("%d operations, %v", len(h.Pairs), err)
	}
	if c := cap(h.Pairs); c > len(h.Pairs)*5/4 {
		t.Errorf("room for %d operations, of which %d are used: the size of the file was not heeded", c, len(h.Pairs))
	}
}
