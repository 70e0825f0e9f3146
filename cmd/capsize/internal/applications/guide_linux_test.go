package applications

import (
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const (
	guide   = root + "/docs/applications.md"
	example = root + "/targets/program/examples/application"
)

// guideStep is a command of the guide.
type guideStep struct {
	exit         int
	pattern      string // must match both the page and the real output; a space matches any white space
	inContainers bool   // the nightly tier leaves out the simulation, as a reader without Linux does
}

var guideSteps = []guideStep{
	{pattern: "trusted compose.yaml"},
	{pattern: `members api, db, worker .* home=GET / .* ✓ VALID shop: no violations .* db .* ■ hung .* worker \(untested\) stop, kill, pause ✓ served`},
	{pattern: "trusted plan.yaml"},
	{
		exit: exitcode.Violation, inContainers: true,
		pattern: `✗ VIOLATION shop: the check "no order ships twice" failed with \d+ rows on db order_id \d+ .* ` +
			`failed service fault browse order api .* db .* ■ hung .* worker stop \[✓ served\]`,
	},
	{pattern: "patching file app/worker.py patching file db/schema.sql"},
	{pattern: `✓ VALID shop: no violations .* browse survives worker .* checks ✓ "no order ships twice" passed`},
}

func (s guideStep) matches(output string) bool {
	return regexp.MustCompile(s.pattern).MatchString(flatten(output))
}

func flatten(text string) string { return strings.Join(strings.Fields(text), " ") }

// blocks returns the code blocks of a page that are in a language.
func blocks(t *testing.T, page, language string) []string {
	t.Helper()
	var found []string
	for _, rest := range strings.Split(capsizetest.ReadFile(t, page), "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		found = append(found, block)
	}
	if len(found) == 0 {
		t.Fatalf("%s has no %s block", page, language)
	}
	return found
}

func TestTheGuideLeadsFromNoPlanToAFixedBug(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	shown := strings.Split("\n"+strings.Join(blocks(t, guide, "console"), ""), "\n$ ")[1:]
	if len(shown) != 1+len(guideSteps) {
		t.Fatalf("the guide has %d commands, but this test knows %d", len(shown), 1+len(guideSteps))
	}

	p := newProject(t, t.TempDir()).follow(shown[0], "")
	t.Parallel()
	for i, step := range guideSteps {
		line, output, _ := strings.Cut(shown[1+i], "\n")
		if !step.matches(output) {
			t.Errorf("the guide should show %#q after %s", step.pattern, line)
		}
		if step.inContainers && testtier.IsNightly() {
			line = strings.Replace(line, " --runtime simulation", "", 1)
		}
		if !step.matches(p.run(line, step.exit)) {
			t.Errorf("%s should print %#q", line, step.pattern)
		}
	}
}

func TestThePagesQuoteTheExample(t *testing.T) {
	testtier.Checkout(t, root)
	for _, quote := range []struct {
		page, language string
		sources        []string
	}{
		{guide, "yaml", []string{example + "/plan.yaml"}},
		{guide, "python", []string{example + "/app/worker.py"}},
		{guide, "diff", []string{example + "/fix.patch"}},
		{root + "/README.md", "yaml", []string{example + "/plan.yaml", root + "/docs/scenarios.md"}},
		{root + "/README.md", "text", []string{guide}},
	} {
		source := ""
		for _, file := range quote.sources {
			source += flatten(capsizetest.ReadFile(t, file))
		}
		for _, block := range blocks(t, quote.page, quote.language) {
			for excerpt := range strings.SplitSeq(block, "...\n") {
				if !strings.Contains(source, flatten(excerpt)) {
					t.Errorf("%s quotes text that is not in %s:\n%s", quote.page, quote.sources, excerpt)
				}
			}
		}
	}
}
