package cli_test

import (
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/cli"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestTheCommandsOfANightFindItsFailures(t *testing.T) {
	testtier.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	run := func(line string) (exit int, said string) {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Dir = dir
		output, _ := cmd.CombinedOutput()
		return cmd.ProcessState.ExitCode(), string(output)
	}
	const night = "capsize nightly lww --require linearizable --nemesis partition " +
		"--runtime simulation --time-limit 2s --rate 200 --runs 1"
	if exit, said := run(night + "; " + night); exit > cli.ExitViolation {
		t.Fatalf("exit code %d:\n%s", exit, said)
	}
	page, err := os.ReadFile(filepath.Join(dir, "results", "nights", "nightly.html"))
	if err != nil {
		t.Fatal(err)
	}

	var commands []string
	printed := regexp.MustCompile(`<code>(capsize (?:run|repro) [^<]*)`)
	for _, found := range printed.FindAllStringSubmatch(string(page), -1) {
		commands = append(commands, html.UnescapeString(found[1]))
	}
	if !slices.ContainsFunc(commands, func(c string) bool { return strings.HasPrefix(c, "capsize repro") }) {
		t.Fatalf("the page has only the commands %q", commands)
	}
	for _, command := range slices.Compact(slices.Sorted(slices.Values(commands))) {
		if exit, said := run(command); exit != cli.ExitViolation {
			t.Errorf("%s exits with %d:\n%s", command, exit, said)
		}
	}
}
