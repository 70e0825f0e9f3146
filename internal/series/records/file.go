package records

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// LoadedFile is a history from a file, with its model.
type LoadedFile struct {
	history.History
	model  checkers.Model
	why    string // the reason for a guessed model; "" if it was given
	misfit error  // why no model fits; model is zero then
}

// LoadFile reads a history file and finds its model. Every command reads files through it, so that all of them
// understand a file in the same way.
func (l *Library) LoadFile(path string, f ReadOptions) (LoadedFile, error) {
	var file LoadedFile
	var err error
	options := f.File
	if f.Model != "" {
		if file.model, err = l.model(f.Model); err != nil {
			return file, err
		}
		options.Literal = !file.model.Common
	}
	if file.History, err = readHistory(path, options); err != nil || f.Model != "" {
		return file, err
	}

	file.model, file.why, file.misfit = l.guessModel(file.History, f.File.NoGuess)
	if file.misfit == nil && !file.model.Common {
		options.Literal = true
		file.History, err = readHistory(path, options)
	}
	return file, err
}

// guessModel is [checkers.Guess], except that a register has revisions only if a read shows them. That is
// a guess about values, which noGuess turns off.
func (l *Library) guessModel(h history.History, noGuess bool) (checkers.Model, string, error) {
	models := l.Models
	returnsList := func(p history.Pair) bool { return history.Function(p.F) == "read" && history.IsList(p.Output) }
	if noGuess || !slices.ContainsFunc(h.Pairs, returnsList) {
		models = slices.DeleteFunc(slices.Clone(models), func(m checkers.Model) bool { return m.Name == "versioned-register" })
	}
	return checkers.Guess(models, h)
}

// readFile reads a history file and chooses its checker.
func (l *Library) readFile(path string, r ReadOptions) (Subject, error) {
	file, err := l.LoadFile(path, r)
	if err != nil {
		return Subject{}, err
	}
	if file.why != "" {
		file.Notes = append(file.Notes, fmt.Sprintf("model: guessed %s, because %s (override with --model)", file.model.Name, file.why))
	}
	if file.model.Unchecked != nil {
		file.Notes = append(file.Notes, file.model.Unchecked(file.History)...)
	}

	again := cmdline.New("check", path).Add(r.Flags...)
	info := harness.RunInfo{ID: path, Workload: file.model.Name, Repro: again.String()}
	s := Subject{Recorded: harness.Recorded{Info: info, History: file.History}, budget: r.Budget}

	switch {
	case file.misfit == nil:
		s.checker = l.checkerOfModel(file.model, file.model.Common && !r.File.ExactTypes)
		s.kinds = file.model.Functions
	case onlyReads(file.History):
		// Reads alone fit many models, and prove nothing in any of them.
		s.History.Unclear = "the history contains only reads, so there are no writes to check them against"
		s.checker = unknownModel
	case l.hasOneCandidate(file.History):
		return s, advice.Refuse("%s: %v", path, file.misfit)
	default:
		return s, advice.Refuse("%s: %v", path, file.misfit).
			Try("choose a model with --model: " + strings.Join(l.ModelNames(), ", "))
	}
	return s, nil
}

// hasOneCandidate reports whether only one model has all the functions of a history, so that choosing a model cannot help.
func (l *Library) hasOneCandidate(h history.History) bool {
	candidates := 0
	for _, m := range l.Models {
		if !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return !slices.Contains(m.Functions, p.F) }) {
			candidates++
		}
	}
	return candidates == 1
}

// unknownModel stands in for the checker of a history that is never checked, because it is unclear.
var unknownModel = harness.CheckerFunc("none", "", nil)

func onlyReads(h history.History) bool {
	return !slices.ContainsFunc(h.Pairs, func(p history.Pair) bool { return !p.OnlyReads() })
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

// Locate returns the directory of the run that ref names, or else the path of a history file.
func (l *Library) Locate(ref, out string) (run store.Folder, path string, err error) {
	run, err = l.runOf(out, ref)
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

// readHistory reads a file from anywhere.
func readHistory(path string, options history.ReadOptions) (history.History, error) {
	h, format, err := history.ReadFile(path, options)
	if err == nil {
		return h, nil
	}

	// Only a syntax error in the first line casts doubt on the format. If none was recognized, the error has its own remedy.
	parse, isParse := errors.AsType[*history.ParseError](err)
	if isParse && format != "" && parse.Line == 1 && parse.Err == nil {
		return h, advice.Refuse("%v", err).Tryf("set --format; %s shows the supported formats", cmdline.New("list", "formats"))
	}
	return h, advice.Refuse("%v", err)
}
