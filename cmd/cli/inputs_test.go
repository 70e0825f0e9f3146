package cli

import (
	"bytes"
	"context"
	"encoding/binary"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// inputs are the histories in testdata/inputs, as people write them, with the right answers of check.
var inputs = []struct {
	file  string
	flags string
	exit  int
	says  string // a pattern of what is printed
}{
	{"again-initial.edn", "--initial 0 --full", ExitValid, `rerun(.|\n)*--initial(\s|\\)+0`},
	{"answer-has-value.edn", "", ExitValid, "VALID"},
	{"answer-lost.edn", "", ExitValid, "VALID"},
	{"answers-only-fine.jsonl", "", ExitValid, `satisfies\s+the\s+sequential\s+guarantee`},
	{"answers-only-fine.jsonl", "--require sequential", ExitValid, "VALID"},
	{"answers-only-fine.jsonl", "--require linearizable", ExitUnknown, `start\s+and\s+an\s+end`},
	{"answers-only-txn.jsonl", "--require causal", ExitViolation, "VIOLATION"},
	{"answers-only-txn.jsonl", "--require strict-serializable", ExitViolation, "VIOLATION"},
	{"answers-only.jsonl", "", ExitViolation, "Process 0 read 10"},
	{"bank-list.edn", "", ExitViolation, "total"},
	{"bank-missing-balance.edn", "", ExitViolation, "VIOLATION"},
	{"bank-overdraft.edn", "", ExitViolation, "VIOLATION"},
	{"bank-overdraft.edn", "--negative-balances", ExitValid, "VALID"},
	{"broadcast.edn", "", ExitViolation, `--require\s+converges`},
	{"broadcast.edn", "--require converges", ExitViolation, "VIOLATION"},
	{"cas-answered-false.jsonl", "", ExitValid, "VALID"},
	{"client-field.json", "", ExitUsage, `process(.|\n)*client`},
	{"counter-final.edn", "--require converges", ExitViolation, "VIOLATION"},
	{"counter-words.edn", "", ExitViolation, "read (→ )?10"},
	{"fence-in-map.edn", "", ExitViolation, "VIOLATION"},
	{"flat-cas.edn", "", ExitViolation, "stale"},
	{"starts-at-zero.edn", "", ExitViolation, `--initial\s+0`},
	{"field-key.jsonl", "", ExitValid, "VALID"},
	{"field-names.edn", "", ExitViolation, "99"},
	{"field-names.jsonl", "", ExitUsage, `"?val\b`},
	{"final-reads.edn", "--require converges", ExitViolation, "VIOLATION"},
	{"key-does-not-exist.edn", "--full", ExitViolation, `does\s+not\s+exist`},
	{"key-does-not-exist.edn", "--no-guess --full", ExitViolation, `does\s+not\s+exist`},
	{"keyed-but-one.edn", "", ExitUnknown, `without\s+a\s+key`},
	{"keyed-but-one.edn", "--independent", ExitValid, `ignored\s+because\s+of\s+a\s+missing\s+key`},
	{"logs-joined.jsonl", "", ExitValid, "sorted"},
	{"one-point-zero.jsonl", "", ExitValid, "VALID"},
	{"only-reads.edn", "", ExitUnknown, `only\s+reads`},
	{"only-reads.edn", "--require linearizable", ExitUnknown, `only\s+reads`},
	{"porcupine-operations.jsonl", "", ExitViolation, "stale"},
	{"porcupine-operations.jsonl", "--format porcupine --model register", ExitViolation, "stale"},
	{"register-delete.jsonl", "", ExitViolation, "VIOLATION"},
	{"set-remove.edn", "", ExitViolation, "VIOLATION"},
	{"start-and-end.jsonl", "", ExitViolation, "Process 2 read 1"},
	{"text-and-number.jsonl", "", ExitValid, `string\s+"83"\s+means`},
	{"text-and-number.jsonl", "--model register", ExitValid, `string\s+"83"\s+means`},
	{"text-for-number.edn", "", ExitValid, "--no-guess"},
	{"text-for-number.edn", "--format edn --model register --independent", ExitViolation, `never\s+written`},
	{"text-for-number.edn", "--no-guess", ExitViolation, `never\s+written`},
	{"log-offsets.edn", "--full", ExitViolation, `(?s)p1: acknowledged 51 at offset 0.*Not checked: committed offsets`},
	{"log-offsets.edn", "--require in-order", ExitValid, "OFFSET CONFLICT"},
	{"unique-ids.edn", "", ExitViolation, `"b-1"`},
	{"version-and-value.edn", "", ExitValid, "VALID"},
	{"wrong-picture.edn", "", ExitViolation, "VIOLATION"},
}

// forms are the ways in which programs save the same text.
var forms = map[string]func(text string) []byte{
	"as it is":          func(text string) []byte { return []byte(text) },
	"a byte order mark": func(text string) []byte { return []byte("\ufeff" + text) },
	"CRLF":              func(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r\n")) },
	"UTF-16 LE":         func(text string) []byte { return inUTF16(binary.LittleEndian, text) },
	"UTF-16 BE":         func(text string) []byte { return inUTF16(binary.BigEndian, text) },
	"12.0 for 12": func(text string) []byte {
		whole := regexp.MustCompile(`([\s:,\[{]-?\d+)([\s,\]}])`)
		for range 2 { // neighbours share what is between them
			text = whole.ReplaceAllString(text, "$1.0$2")
		}
		return []byte(text)
	},
}

func inUTF16(order binary.AppendByteOrder, text string) []byte {
	var out []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		out = order.AppendUint16(out, unit)
	}
	return out
}

// TestInputs checks histories as people write them, and as programs save them.
func TestInputs(t *testing.T) {
	for _, in := range testtier.QuickSample(3, inputs) {
		t.Run(strings.TrimSpace(in.file+" "+in.flags), func(t *testing.T) {
			text, err := os.ReadFile(filepath.Join("testdata", "inputs", in.file))
			if err != nil {
				t.Fatal(err)
			}
			for form, save := range forms {
				file := filepath.Join(t.TempDir(), in.file)
				if err := os.WriteFile(file, save(string(text)), 0o600); err != nil {
					t.Fatal(err)
				}
				printed, exit := command(t, append([]string{"check", file}, strings.Fields(in.flags)...)...)
				if exit != in.exit || !regexp.MustCompile(in.says).MatchString(printed) {
					t.Errorf("%s: exit code %d, expected %d and %q:\n%s", form, exit, in.exit, in.says, printed)
				}
			}
		})
	}
}

// command runs a command line in this process. It returns what was printed, and the exit code.
func command(t *testing.T, args ...string) (printed string, exit int) {
	t.Helper()
	var out bytes.Buffer
	a := newApp(everything(), &out, &out)
	root := a.root()
	root.SetArgs(args)
	if err := root.ExecuteContext(context.WithoutCancel(t.Context())); err != nil {
		exit = a.complain(err)
		return out.String(), exit
	}
	return out.String(), a.exit
}
