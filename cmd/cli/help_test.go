package cli

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

func helpText(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	root := (newApp(everything(), io.Discard, io.Discard)).root()
	root.SetOut(&out)
	root.SetArgs(args)
	if err := root.Execute(); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > helpWidth {
			t.Errorf("capsize %s: this line is too wide:\n%s", strings.Join(args, " "), line)
		}
	}
	return out.String()
}

func TestHelpIsShort(t *testing.T) {
	// The prompt takes the last of a terminal's 24 lines.
	if text := helpText(t, "--help"); strings.Count(text, "\n") > 23 {
		t.Errorf("the overview does not fit on the screen:\n%s", text)
	}
	if text := helpText(t, "run", "--help"); strings.Count(text, "\n") > 50 {
		t.Errorf("the help of run has more than 50 lines:\n%s", text)
	}
}

func TestHelpListsEveryCommandAndFlag(t *testing.T) {
	root := (newApp(everything(), io.Discard, io.Discard)).root()
	commands := helpText(t, "help", commandsTopic)
	for _, c := range root.Commands() {
		if c.Hidden {
			continue
		}
		if !strings.Contains(commands, "\n  "+c.Name()+" ") || !slices.Contains(cmdline.Subcommands, c.Name()) {
			t.Errorf("%s is missing from the help, or from cmdline.Subcommands", c.Name())
		}

		text := helpText(t, "help", c.Name())
		for _, topic := range topicsOf(c) {
			text += helpText(t, "help", string(topic.name))
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && !strings.Contains(text, " --"+f.Name+" ") {
				t.Errorf("neither the help of %s nor its topics list --%s", c.Name(), f.Name)
			}
		})
	}
}
