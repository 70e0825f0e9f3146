package compose

import (
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/capsizetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/internal/text/exitcode"
)

const root = "../../../.."

func TestTheGuideLeadsFromALostWriteToAFixedFile(t *testing.T) {
	testtier.Checkout(t, root)
	testtier.Manual.Add(t)
	w := newWorkspace(t, "", "redis")
	t.Parallel()

	// Each pattern must match both the page and the real output.
	steps := []struct {
		exit    int
		pattern string
	}{
		{exitcode.Valid, ""},
		{exitcode.Valid, "trusted compose.yaml"},
		{exitcode.Violation, `members redis \(redis-primary, redis-replica\) .* data /data .* acknowledged writes were lost .* lost power`},
		{exitcode.Valid, "✓ VALID sessions:"},
		{1, "--appendfsync always"}, // diff's exit code
		{exitcode.Valid, "trusted fixed.yaml"},
		{exitcode.Valid, "✓ VALID sessions-fixed"},
	}
	var shown []string
	for _, block := range regexp.MustCompile("(?s)```console(\n.*?)```").FindAllStringSubmatch(capsizetest.ReadFile(t, root+"/docs/compose.md"), -1) {
		shown = append(shown, strings.Split(block[1], "\n$ ")[1:]...)
	}
	if len(shown) != len(steps) {
		t.Fatalf("the guide has %d commands, but this test knows %d", len(shown), len(steps))
	}

	for i, step := range steps {
		line, output, _ := strings.Cut(shown[i], "\n")
		if !regexp.MustCompile(step.pattern).MatchString(strings.Join(strings.Fields(output), " ")) {
			t.Fatalf("the guide should show %#q after %s", step.pattern, line)
		}
		w.expect(line, step.exit, step.pattern)
		if _, dir, isChanged := strings.Cut(line, " && cd "); isChanged {
			w.dir += "/" + dir
		}
	}
	w.expect("grep -r example-password results", 1) // grep's exit code if nothing matches
}
