package plans_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

func parsed(t *testing.T, text string) plans.Plan {
	t.Helper()
	p, err := plans.Parse([]byte(text), "plan.yaml")
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return p
}

func written(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "plan.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestABackslashContinuesACommandInEveryStyle(t *testing.T) {
	want := plans.Command{"db", "--dir", "my data", "--sync", "always"}
	for style, value := range map[string]string{
		"plain":               "db --dir my\\ data \\\n  --sync \\\n  always",
		"plain, no space":     "db --dir my\\ data\\\n  --sync always",
		"plain, long line":    "db --dir" + strings.Repeat(" ", 80) + "my\\ data\\\n  --sync always",
		"trailing blanks":     "db --dir my\\ data \\  \n  --sync always",
		"CRLF":                "db --dir my\\ data \\\r\n  --sync always\r",
		"single-quoted":       "'db --dir my\\ data \\\n  --sync always'",
		"double-quoted":       "\"db --dir 'my data' \\\n  --sync always\"",
		"double, escaped":     "\"db --dir 'my data' \\\\\n  --sync always\"",
		"literal":             "|\n  db --dir my\\ data \\\n    --sync al\\\n  ways",
		"folded":              ">\n  db --dir my\\ data \\\n  --sync al\\\n  ways",
		"folded and indented": ">-\n  db --dir my\\ data \\\n    --sync \\\n    always",
	} {
		p := parsed(t, "run: "+value+"\nclient: "+value+"\n")
		if !slices.Equal(p.Run, want) || !slices.Equal(p.Client, want) {
			t.Errorf("%s: run %q, client %q", style, []string(p.Run), []string(p.Client))
		}
	}
}

func TestABackslashContinuesAScript(t *testing.T) {
	p := parsed(t, "run: [sh, -c, 'a && b \\\n  -x']\nempty: initdb \\\n  -D pg\nformed: >\n  join \\\n  n2\nlogin: a\\\n  b\n")
	got := []string{p.Run[2], p.Empty, p.Formed, p.Login}
	if want := []string{"a && b \\\n -x", "initdb \\\n -D pg", "join \\\nn2\n", `a\ b`}; !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// A recorded plan wraps long lines at spaces, also at escaped ones.
func TestARecordedEscapedSpaceIsNoContinuation(t *testing.T) {
	for width := 50; width < 90; width++ {
		script := "mkdir " + strings.Repeat("x", width) + `\ y\ z && touch a\ b`
		p := plans.Plan{Run: plans.Command{"sh", "-c", script}, Empty: script, Formed: script + " \\\n  -v\n"}
		again := parsed(t, string(p.Text()))
		if !slices.Equal(again.Run, p.Run) || again.Empty != p.Empty || again.Formed != p.Formed {
			t.Errorf("%s\nis read as\n%s", p.Text(), again.Text())
		}
	}
}

func TestEmptyDocumentsAreIgnored(t *testing.T) {
	for _, text := range []string{"nodes: 3\n---\n", "nodes: 3\n---", "---\nnodes: 3\n...\n", "---\n---\nnodes: 3\n---\n# the end\n"} {
		if p := parsed(t, text); p.Nodes != 3 {
			t.Errorf("%q has %d nodes", text, p.Nodes)
		}
	}
}

func TestMistakesNameTheLineAndTheRemedy(t *testing.T) {
	const first = "target: db\nschedule:\n- {at: 1s, for: 1s, fault: kill}\n"
	for text, want := range map[string]string{
		first + "- {at: 2, for: 1s, fault: kill}":   "plan.yaml:4:8: at: 2 has no unit\n  do     at: 2s",
		first + "- {at: 3s, fro: 1s, fault: kill}":  `plan.yaml:4:12: unknown key "fro"`,
		first + "- {at: 3s, for: 1s, fault: kil}":   `plan.yaml:4:3: schedule entry 2: unknown fault "kil" (did you mean "kill"?)`,
		first + "- {at: 3s, for: 0s, fault: kill}":  `plan.yaml:4:3: schedule entry 2: invalid duration "for: 0s"`,
		"schedule: faults.jsonl":                    "plan.yaml:1:11: expected a list, not \"faults.jsonl\"\n  do     - {at: 5s",
		"target: db\n---\ntarget: db":               "plan.yaml:3:1: a second YAML document begins here\n  do     remove the ---",
		"---\n":                                     "plan.yaml is empty: a plan needs at least one line",
		"run: db \\\nspeaks: http":                  `plan.yaml:1:6: the command ends with a backslash`,
		"run: db \\\n--sync always\nspeaks: http\n": `do     indent the line after a \`,
		"target: db\noptions: {path: a,b}":          `plan.yaml:2:19: option "b" has no value`,
		"run: db\nworkloads: [set]":                 " --allow-command",
	} {
		p, err := plans.Read(written(t, text))
		if err == nil {
			_, _, _, err = testParts.Resolve(p)
		}
		if !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
	}
}

func TestOversizePlansAreRefused(t *testing.T) {
	lists := func(n int) string {
		list := func(item string) string { return "[" + strings.Repeat(item+",", n) + "]" }
		return fmt.Sprintf("targets: %s\nworkloads: %s\nfaults: %s\nsettings: %s\n", list("db"), list("set"), list("kill"), list("{rate: 1}"))
	}
	for want, texts := range map[string][]string{
		"too many tests (1,600,000,000, but the limit is 20,000)": {lists(200)},
		"too many tests (29,282":                                  {lists(11), lists(11)},
		"too many settings (20,001":                               {"settings: [" + strings.Repeat("{},", 20_001) + "]"},
		"is too large (5,000,000 bytes, but the limit is 4 MB)":   {strings.Repeat("#", 5_000_000)},
	} {
		var paths []string
		for _, text := range texts {
			paths = append(paths, written(t, text))
		}
		if _, err := testParts.ReadMany(paths); !errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	if all, err := testParts.ReadMany([]string{written(t, lists(3))}); err != nil || len(all) != 81 {
		t.Errorf("%d tests, %v", len(all), err)
	}
}
