package cli

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// expectText checks a history, and looks for a text in the output, wherever its lines are wrapped.
func expectText(t *testing.T, exit int, want string, args ...string) string {
	t.Helper()
	printed := strings.Join(strings.Fields(expectExit(t, exit, append([]string{"check"}, args...)...)), " ")
	if !strings.Contains(printed, want) {
		t.Errorf("%q: expected %q in:\n%s", args, want, printed)
	}
	return printed
}

func writeHistoryFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ednCall returns both lines of a successful operation.
func ednCall(process int, f, input, output string) string {
	const line = "{:process %d, :type :%s, :f :%s, :value %s}\n"
	return fmt.Sprintf(line+line, process, "invoke", f, input, process, "ok", f, output)
}

func TestForeignHistoriesGetTheirTrueVerdicts(t *testing.T) {
	for _, c := range []struct {
		file string
		exit int
		text string
	}{
		{"subkeys-correct.edn", ExitValid, "guessed subkeys"},
		{"subkeys-broken.edn", ExitViolation, `missed the row "2_1"`},
		{"inserts-one-missing.edn", ExitViolation, "each write adds an element to a set"},
		{"interrupted-store", ExitViolation, "never written"},
		{"bank-two-totals.edn", ExitViolation, "add up to 107"},
		{"predicate-read.edn", ExitUnknown, "predicate reads are not supported"},
		{"key-with-space.jsonl", ExitUsage, `on key "door " but completes it on key "door"`},
		{"completions-only.jsonl", ExitUsage, "an append needs both its value and its offset"},
	} {
		printed := expectText(t, c.exit, c.text, filepath.Join("testdata", "foreign", c.file))
		if c.exit == ExitUsage && (strings.Contains(printed, "--format") || strings.Contains(printed, "--model")) {
			t.Errorf("%s: the advice does not fit the cause: %s", c.file, printed)
		}
	}
}

func TestAGuessNeverDiscardsData(t *testing.T) {
	for _, c := range []struct{ input, result, text string }{
		{"nil", `[4 ["a" nil nil]]`, "discard the rest"},
		{"nil", "[4 []]", "unclear which element"},
		{"nil", "[:v7 4]", "discard the rest"},
		{"nil", "[9 4 8]", "discard the rest"},
		{"nil", "{:value 4, :rows 3}", "discard the rest"},
		{"4", `[4 ["a" "b"]]`, "discard the rest"},
	} {
		file := writeHistoryFile(t, t.TempDir(), "h.edn", ednCall(0, "write", "4", "4")+ednCall(1, "read", c.input, c.result))
		expectText(t, ExitUnknown, c.text, file)
		expectText(t, ExitUnknown, c.text, file, "--model", "register")
	}

	for want, text := range map[string]string{
		"different arguments": ednCall(0, "write", "4", "4") + ednCall(1, "read", "1", "4") + ednCall(1, "read", "2", "4"),
		"it is a set":         ednCall(0, "write", "4", "4") + ednCall(0, "cas", "[4 5]", "[4 5]") + ednCall(1, "read", "nil", "#{5}"),
		"without a key":       ednCall(0, "write", "[1 4]", "[1 4]") + ednCall(1, "read", "[1 nil]", "[1 4]") + ednCall(1, "read", "nil", "{1 9}"),
		"discard the rest":    ednCall(0, "write", "[nil 4]", "[[1 2] 4]") + ednCall(1, "read", "nil", "[[1 2] 4]"),
	} {
		expectText(t, ExitUnknown, want, writeHistoryFile(t, t.TempDir(), "h.edn", text))
	}
}

func TestSubkeys(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var correct strings.Builder
	for key := range 500 {
		rows := []string{fmt.Sprintf(`"%d_2"`, key), fmt.Sprintf(`"%d_1"`, key), fmt.Sprintf(`"%d_0"`, key)}
		copy(rows[:rng.IntN(4)], []string{"nil", "nil", "nil"})
		correct.WriteString(ednCall(0, "write", fmt.Sprint(key), fmt.Sprint(key)))
		correct.WriteString(ednCall(1+key%3, "read", fmt.Sprint(key), fmt.Sprintf("[%d [%s]]", key, strings.Join(rows, " "))))
	}

	for _, c := range []struct {
		key, result string
		exit        int
	}{
		{"7", `[7 ["7_2" "7_1" "7_0"]]`, ExitValid},
		{"900", `[900 [nil nil nil]]`, ExitValid},
		{"7", `[7 [nil "7_1" nil]]`, ExitViolation},
		{"7", `[7 [nil "8_1" "7_0"]]`, ExitViolation},
		{"900", `[900 [nil nil "900_0"]]`, ExitViolation},
		{"7", `[7 ["7_1" "7_0"]]`, ExitUnknown},
		{"7", `[8 ["8_2" "8_1" "8_0"]]`, ExitUnknown},
		{"7", "7", ExitUnknown},
	} {
		expectExit(t, c.exit, "check", writeHistoryFile(t, t.TempDir(), "h.edn", correct.String()+ednCall(1, "read", c.key, c.result)))
	}
}

// TestCausalReverse has independent keys, as in Jepsen. JSON does not mark the results as sets.
func TestCausalReverse(t *testing.T) {
	const jsonLine = `{"process":%d,"type":"%s","f":"%s","value":%s}` + "\n"
	jsonCall := func(process int, f, input, output string) string {
		return fmt.Sprintf(jsonLine+jsonLine, process, "invoke", f, input, process, "ok", f, output)
	}
	for _, format := range []struct {
		call       func(int, string, string, string) string
		null, list string
	}{{ednCall, "nil", "#{%s}"}, {jsonCall, "null", "[%s]"}} {
		read := func(key int, elements []string) string {
			return format.call(1, "read", fmt.Sprintf("[%d,%s]", key, format.null), fmt.Sprintf("[%d,"+format.list+"]", key, strings.Join(elements, ",")))
		}

		var text strings.Builder
		for key := range 5 {
			var elements []string
			for element := range 60 {
				write := fmt.Sprintf("[%d,%d]", key, element)
				text.WriteString(read(key, elements) + format.call(0, "write", write, write))
				elements = append(elements, fmt.Sprint(element))
			}
		}
		expectText(t, ExitValid, "guessed set", writeHistoryFile(t, t.TempDir(), "h", text.String()))
		expectText(t, ExitViolation, "guessed set", writeHistoryFile(t, t.TempDir(), "h", text.String()+read(4, []string{"0", "2"})))
	}
}

func TestAnUndecidedGuaranteeNamesThoseThatHeld(t *testing.T) {
	const held = "one-order,gapless,in-order,definite-errors"
	file := filepath.Join("..", "..", "checkers", "logs", "testdata", "kafka-unread-end.edn")
	expectText(t, ExitUnknown, "--require "+held, file)
	expectText(t, ExitUnknown, `use "--require `+held+`" instead`, file, "--require", "durable")
	if printed := expectText(t, ExitValid, "", file, "--require", held); strings.Contains(printed, "guarantees held") {
		t.Errorf("a valid history needs no advice: %s", printed)
	}

	// Without final reads, it is undecided whether the write that the stale read missed is lost.
	file = jepsenFile(t, t.TempDir(), "0 write 1", "0 write 2", "1 read 1")
	expectText(t, ExitUnknown, "guarantees held: sequential", file, "--require", "sequential,durable")
}

func TestAJepsenTestWithoutAHistoryFile(t *testing.T) {
	dir := t.TempDir()
	binary := writeHistoryFile(t, dir, "test.jepsen", "JEPSEN\x00\x00\x00\x01")
	for _, ref := range []string{dir, binary} {
		if printed := expectText(t, ExitUsage, "Jepsen's binary store", ref); strings.Contains(printed, "--format") {
			t.Errorf("no format reads the store: %s", printed)
		}
	}

	operations, err := os.ReadFile(filepath.Join("testdata", "foreign", "interrupted-store", "jepsen.log"))
	if err != nil {
		t.Fatal(err)
	}
	setup := strings.Repeat("INFO  jepsen.db - installing a package\n", 3000)
	writeHistoryFile(t, dir, "jepsen.log", setup+string(operations))
	writeHistoryFile(t, dir, "history.edn", "")
	for _, ref := range []string{dir, binary} {
		expectText(t, ExitViolation, "jepsen.log", ref)
	}
}

func TestAnExportKeepsTheSeekOfAnAssign(t *testing.T) {
	file := filepath.Join("..", "..", "checkers", "logs", "testdata", "kafka-lost-start.edn")
	for _, format := range []string{"edn", "jsonl"} {
		exported := filepath.Join(t.TempDir(), "history")
		expectExit(t, ExitValid, "export", file, "--to", format, "-o", exported)
		expectText(t, ExitViolation, "started at offset 0", exported, "--full")
	}
}
