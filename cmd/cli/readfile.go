package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/internal/cmdline"
)

// fileFlags are the flags that say how to read a history file.
type fileFlags struct {
	model       string
	format      string
	independent bool
	noGuess     bool
	parsed      *pflag.FlagSet // nil if there is no command line
}

func (f *fileFlags) bind(c *cobra.Command, models []string) {
	f.parsed = c.Flags()
	c.Flags().StringVar(&f.model, "model", "",
		"interpret the history with this `MODEL` (datatype): "+strings.Join(models, ", ")+" (default: guessed)")
	c.Flags().StringVar(&f.format, "format", "",
		"`FORMAT` of the history file: "+strings.Join(formatNames(), ", ")+" (default: guessed)")
	c.Flags().BoolVar(&f.independent, "independent", false,
		"treat each value as a [key value] pair, as written by jepsen.independent (default: guessed)")
	c.Flags().BoolVar(&f.noGuess, "no-guess", false,
		`take the values in the history file literally, so that the string "1" does not match the number 1. `+
			"Type conversions are also disabled if you pass both --format and --model")
	complete(c, "model", models)
	complete(c, "format", formatNames())
}

func (f fileFlags) changed(flag string) bool { return f.parsed != nil && f.parsed.Changed(flag) }

// options returns how to read the file. A user who names both the format and the model has described it completely, so
// values then keep their types.
func (f fileFlags) options() history.ReadOptions {
	return history.ReadOptions{
		Format:      f.format,
		Independent: f.independent,
		NoKeys:      !f.independent && f.changed("independent"),
		ExactTypes:  f.noGuess || f.format != "" && f.changed("model"),
		NoGuess:     f.noGuess,
	}
}

// loadedFile is a history from a file, with its model.
type loadedFile struct {
	history.History
	model  checkers.Model
	why    string // the reason for a guessed model; "" if it was given
	misfit error  // why no model fits; model is zero then
}

// loadFile reads a history file and finds its model. Every command reads files through it, so that all of them
// understand a file in the same way.
func (a *app) loadFile(path string, f fileFlags) (loadedFile, error) {
	var file loadedFile
	var err error
	options := f.options()
	if f.model != "" {
		if file.model, err = a.catalogue.model(f.model); err != nil {
			return file, err
		}
		options.Literal = !file.model.Common
	}
	if file.History, err = readHistory(path, options); err != nil || f.model != "" {
		return file, err
	}

	file.model, file.why, file.misfit = a.guessModel(file.History, f.noGuess)
	if file.misfit == nil && !file.model.Common {
		options.Literal = true
		file.History, err = readHistory(path, options)
	}
	return file, err
}

// guessModel is [checkers.Guess], except that a register has revisions only if a read shows them. That is
// a guess about values, which noGuess turns off.
func (a *app) guessModel(h history.History, noGuess bool) (checkers.Model, string, error) {
	models := a.catalogue.Models
	returnsList := func(p history.Pair) bool { return history.Function(p.F) == "read" && history.IsList(p.Output) }
	if noGuess || !slices.ContainsFunc(h.Pairs, returnsList) {
		models = slices.DeleteFunc(slices.Clone(models), func(m checkers.Model) bool { return m.Name == "versioned-register" })
	}
	return checkers.Guess(models, h)
}

// readFile reads a history file and chooses its checker.
func (a *app) readFile(path string, r reading) (subject, error) {
	file, err := a.loadFile(path, r.fileFlags)
	if err != nil {
		return subject{}, err
	}
	if file.why != "" {
		file.Notes = append(file.Notes, fmt.Sprintf("model: guessed %s, because %s (override with --model)", file.model.Name, file.why))
	}
	if file.model.Unchecked != nil {
		file.Notes = append(file.Notes, file.model.Unchecked(file.History)...)
	}

	again := cmdline.New("check", path).Add(r.given(verdictFlags...)...)
	info := harness.RunInfo{ID: path, Workload: file.model.Name, Repro: again.String()}
	s := subject{Recorded: harness.Recorded{Info: info, History: file.History}, budget: r.budget()}

	switch {
	case file.misfit == nil:
		s.checker = a.checkerOfModel(file.model, file.model.Common && !r.options().ExactTypes)
		s.kinds = file.model.Functions
	case onlyReads(file.History):
		// Reads alone fit many models, and prove nothing in any of them.
		s.History.Unclear = "the history contains only reads, so there are no writes to check them against"
		s.checker = unknownModel
	case a.hasOneCandidate(file.History):
		return s, advice.Refuse("%s: %v", path, file.misfit)
	default:
		return s, advice.Refuse("%s: %v", path, file.misfit).
			Try("choose a model with --model: " + strings.Join(a.catalogue.modelNames(), ", "))
	}
	return s, nil
}

// hasOneCandidate reports whether only one model has all the functions of a history, so that choosing a model cannot help.
func (a *app) hasOneCandidate(h history.History) bool {
	candidates := 0
	for _, m := range a.catalogue.Models {
		if !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return !slices.Contains(m.Functions, p.F) }) {
			candidates++
		}
	}
	return candidates == 1
}

// unknownModel stands in for the checker of a history that is never checked, because it is unclear.
var unknownModel = harness.CheckerFunc("none", "", nil)

func onlyReads(h history.History) bool {
	return !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool {
		return !p.OnlyReads() && history.Function(p.F) != "read"
	})
}

// jepsenStore is the binary file in which Jepsen keeps a test.
const jepsenStore = "test.jepsen"

// jepsenHistory returns the file with the history of a Jepsen or Maelstrom test, in the test's directory or in one above it, or "".
// An interrupted test has only its log. The binary store comes last, because reading it only yields an explanation.
func jepsenHistory(dir string) string {
	empty := ""
	for _, test := range []string{".", "latest", filepath.Join("store", "latest")} {
		for _, name := range []string{"history.edn", "history.txt", "jepsen.log", jepsenStore} {
			path := filepath.Join(dir, test, name)
			info, err := os.Stat(path)
			if err != nil || !info.Mode().IsRegular() {
				continue
			}
			if info.Size() > 0 {
				return path
			}
			empty = cmp.Or(empty, path)
		}
	}
	return empty
}

// locate returns the directory of the run that ref names, or else the path of a history file.
func (a *app) locate(ref, out string) (run store.Folder, path string, err error) {
	run, err = a.runOf(out, ref)
	switch {
	case err != nil:
		path = jepsenHistory(ref)
	case run.Dir == "" && filepath.Base(ref) == jepsenStore:
		path = jepsenHistory(filepath.Dir(ref))
	}
	if path != "" {
		return store.Folder{}, asArgument(path), nil
	}
	return run, asArgument(ref), err
}

// asArgument returns a path that a command line does not take for a flag.
func asArgument(path string) string {
	if strings.HasPrefix(path, "-") {
		return "./" + path
	}
	return path
}

func formatNames() []string {
	return each(history.Formats(), func(f history.Format) string { return f.Name })
}
