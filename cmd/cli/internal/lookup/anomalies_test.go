package lookup

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/workloads"
)

func TestEachAnomalyHasAnExampleThatShowsIt(t *testing.T) {
	for _, v := range vocabularies() {
		for _, term := range v.terms {
			model, lines := exampleOf(term.Name)
			if lines == "" {
				t.Errorf("anomalies.txtar has no example of %s", term.Name)
			} else if got, err := anomaliesIn(t, model, lines); !slices.Contains(got, term.Name) {
				t.Errorf("the example of %s shows %q (%v)", term.Name, got, err)
			}
		}
	}
	for _, file := range txtar.Parse(examples).Files {
		if Meaning(file.Name) == "" {
			t.Errorf("no checker names %s", file.Name)
		}
	}
}

func TestACorrectExampleShowsNoAnomaly(t *testing.T) {
	for lines, model := range map[string]string{
		"A: write 1\nA: write 2\nB, meanwhile: read → 1":     "register",
		"A: write 1\nA: write 2 (timed out)\nB: read → 2":    "register",
		"A: write x 1, write y 1\nB: read x → 1, read y → 1": "rw-register",
	} {
		if got, err := anomaliesIn(t, model, lines); got != nil || err != nil {
			t.Errorf("got %q (%v) for:\n%s", got, err, lines)
		}
	}
}

func anomaliesIn(t *testing.T, modelName, lines string) (names []string, err error) {
	modelName, isConverging := strings.CutPrefix(modelName, "converging ")
	model, err := checkers.ByName(workloads.Models(), modelName)
	if err != nil {
		return nil, err
	}
	edn := asEDN(lines, slices.Equal(model.Functions, []string{"txn"}))
	h, _, err := history.Read(strings.NewReader(edn), "example.edn", history.ReadOptions{Literal: true})
	if err != nil {
		return nil, err
	}
	checker := model.Checker(harness.Budget{})
	if isConverging {
		checker = consistency.Convergence(checker)
	}
	verdict, err := checker.Check(t.Context(), h)
	for _, anomaly := range verdict.Anomalies {
		names = append(names, anomaly.Name)
	}
	return names, err
}

var exampleLine = regexp.MustCompile(`^([A-Z])(?:, ([^:]+))?: (.*?)(?: \((failed|timed out|refused)\))?$`)

// asEDN converts an example to Jepsen's format.
func asEDN(lines string, isTransactional bool) string {
	var text strings.Builder
	var now time.Duration
	write := func(events ...string) {
		for _, event := range events {
			now += time.Millisecond
			fmt.Fprintf(&text, "{:time %d, %s}\n", now, event)
		}
	}

	var completions []string // of the operations in progress
	for line := range strings.SplitSeq(lines, "\n") {
		parts := exampleLine.FindStringSubmatch(line)
		client, when, call, outcome := parts[1], parts[2], parts[3], parts[4]
		if when != "meanwhile" {
			write(completions...)
			completions = nil
		}
		if delay, err := time.ParseDuration(strings.TrimSuffix(when, " later")); err == nil {
			now += delay
		}

		op := parseCall(call)
		if isTransactional {
			op = parseTransaction(call)
		}
		common := fmt.Sprintf(`:process %d, :node "%s", :f :%s, :key "%s", :final? %t`, client[0]-'A', client, op.f, op.key, when == "in the final reads")
		kind := map[string]string{"": ":ok", "failed": ":fail", "timed out": ":info", "refused": ":fail, :unmet true"}[outcome]
		write(fmt.Sprintf(":type :invoke, %s, :value %s", common, op.argument))
		completions = append(completions, fmt.Sprintf(":type %s, %s, :value %s", kind, common, op.result))
	}
	write(completions...)
	return text.String()
}

// call has its values in EDN.
type call struct{ f, key, argument, result string }

// parseCall reads "F [KEY] [ARGUMENT] [→ RESULT]", in which a key is one letter.
func parseCall(text string) call {
	request, result, hasResult := strings.Cut(text, " → ")
	words := strings.Fields(request)
	c := call{f: words[0], key: "k", argument: "nil"}
	words = words[1:]
	if len(words) > 0 && slices.Contains([]string{"x", "y", "z"}, words[0]) {
		c.key, words = words[0], words[1:]
	}
	if len(words) > 0 {
		c.argument = strings.Join(words, " ")
	}
	c.result = c.argument
	if hasResult {
		c.result = result
	}
	return c
}

func parseTransaction(text string) call {
	var requests, results string
	for step := range strings.SplitSeq(text, ", ") {
		c := parseCall(step)
		f := map[string]string{"read": "r", "write": "w", "append": "append"}[c.f]
		requests += fmt.Sprintf("[:%s :%s %s]", f, c.key, c.argument)
		results += fmt.Sprintf("[:%s :%s %s]", f, c.key, c.result)
	}
	return call{f: "txn", argument: "[" + requests + "]", result: "[" + results + "]"}
}
