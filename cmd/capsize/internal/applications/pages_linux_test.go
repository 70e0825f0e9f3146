package applications

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// testedElsewhere has the guides whose tests know the result of each step.
var testedElsewhere = []string{"applications.md", "compose.md", "own-tests.md", "scenarios.md", "tutorial.md"}

var (
	// sessionBlock matches commands with their output, or a file that the reader is to save.
	sessionBlock = regexp.MustCompile("(?s)```(?:console|\\w+ title=\"([\\w.]+)\")\n(.*?)```")
	// varyingPart begins at the first number of a line, or where the page leaves something out.
	varyingPart = regexp.MustCompile(` \d.*|\.\.\..*`)
)

// TestTheExamplesOfEachPage starts in an empty directory, like a reader who has only installed capsize.
func TestTheExamplesOfEachPage(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	pages, _ := filepath.Glob(root + "/docs/*.md") // the pattern is valid
	source, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}

	for _, page := range pages {
		if slices.Contains(testedElsewhere, filepath.Base(page)) {
			continue
		}
		t.Run(filepath.Base(page), func(t *testing.T) {
			p := newProject(t, t.TempDir())
			p.env = append(p.env, "SOURCE="+source)
			t.Parallel()
			for _, block := range sessionBlock.FindAllStringSubmatch(capsizetest.ReadFile(t, page), -1) {
				if file := block[1]; file != "" {
					p.write(file, block[2])
					continue
				}
				for _, step := range strings.Split("\n"+strings.ReplaceAll(block[2], "\\\n", ""), "\n$ ")[1:] {
					line, shown, _ := strings.Cut(step, "\n")
					p = p.follow(line, shown)
				}
			}
		})
	}
}

// follow runs a command of a page, and returns the project in the directory that the command ends in. A command without shown output must
// succeed. Otherwise, each excerpt of that output must begin as it does on the page.
func (p project) follow(line, shown string) project {
	p.t.Helper()
	dirFile := filepath.Join(p.t.TempDir(), "dir")
	shell := exec.CommandContext(p.t.Context(), "bash", "-c", `trap 'printf %s "$PWD" >"$0"' EXIT; `+line, dirFile)
	shell.Dir = p.dir
	shell.Env = p.env
	output, err := shell.CombinedOutput()
	if err != nil && strings.TrimSpace(shown) == "" {
		p.t.Fatalf("$ %s\n%s%v", line, output, err)
	}

	for excerpt := range strings.SplitSeq("\n"+shown, "\n...\n") {
		first, _, _ := strings.Cut(strings.TrimSpace(excerpt), "\n")
		if want := flatten(varyingPart.ReplaceAllString(first, "")); !strings.Contains(flatten(string(output)), want) {
			p.t.Fatalf("$ %s\n%sThe page shows %q.", line, output, want)
		}
	}
	dir, err := os.ReadFile(dirFile)
	if err != nil {
		p.t.Fatal(err)
	}
	p.dir = string(dir)
	return p
}
