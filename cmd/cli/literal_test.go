package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/workloads"
)

// length is a text of which reads return the length, as a text.
var length = linearizable.Datatype[string]{
	Name: "length",
	Ops:  []linearizable.Op{{F: "write"}, {F: "read", ReadOnly: true}},
	Apply: func(text string, op linearizable.Operation) (string, bool) {
		if op.F == "write" {
			return op.Input.(string), true
		}
		return text, op.Output == strconv.Itoa(len(text))
	},
}

// The functions of a datatype of one's own may do something else than others of their names.
func TestValuesOfAnOwnDatatypeAreNotInterpreted(t *testing.T) {
	file := filepath.Join(t.TempDir(), "length.jsonl")
	all := append(workloads.Models(), length.Model())
	for _, c := range []struct {
		read   string
		models []checkers.Model
		flags  []string
		exit   int
	}{
		{`"1"`, all[len(all)-1:], nil, ExitValid},
		{`"1"`, all, []string{"--model", "length"}, ExitValid},
		{`"1"`, all, nil, ExitViolation},                         // as a register
		{`2`, all, []string{"--model", "length"}, ExitViolation}, // although it is of another kind than what was written
		{`2`, all, []string{"--model", "register"}, ExitUnknown},
	} {
		text := `{"p":0,"type":"invoke","f":"write","v":"a"}
{"p":0,"type":"ok","f":"write","v":"a"}
{"p":0,"type":"invoke","f":"read"}
{"p":0,"type":"ok","f":"read","v":` + c.read + "}\n"
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		a := newApp(Catalogue{Models: c.models}, &out, &out)
		root := a.root()
		root.SetArgs(append([]string{"check", file}, c.flags...))
		if err := root.ExecuteContext(t.Context()); err != nil || a.exit != c.exit {
			t.Errorf("%q of %d models: exit code %d, expected %d (%v)\n%s", c.flags, len(c.models), a.exit, c.exit, err, &out)
		}
	}
}
