package records

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/runner"
)

// Subject is a history to check, with its checker.
type Subject struct {
	harness.Recorded
	checker harness.Checker
	kinds   []string // of the operations that the checker's workload or model has
	budget  harness.Budget
	target  harness.Target    // of the run, if this program has it
	Folder  *store.Folder     // of the run; nil if the history is a single file
	view    *console.LiveView // nil if nobody waits for the check
}

// Check checks the history, and writes no files.
func (s Subject) Check(ctx context.Context) harness.Results {
	if s.view != nil {
		var stop func()
		ctx, stop = s.view.FollowCheck(ctx, len(s.History.Pairs), cmp.Or(s.budget.Time, 2*time.Minute))
		defer stop()
	}
	res := harness.Judge(ctx, s.Recorded, s.checker, s.budget)
	if s.target != nil {
		res.RecognizeBugs(s.target, *s.Folder)
	}
	if s.History.Order == history.ProcessOrder && res.Verdict == harness.Valid { // the headline does not say what holds
		res.Notes = append(res.Notes, res.Reason)
	}
	return res
}

// Power measures how many planted violations the checker detects in the history.
func (s Subject) Power(ctx context.Context) (harness.Power, error) {
	s.History = s.WorkloadHistory()
	s.History = s.certain() // check reports nothing that only an assumed order shows
	ctx, stop := s.view.FollowCheck(ctx, len(s.History.Pairs), 0)
	defer stop()
	// a history of another model would look like one that shows nothing
	options := consistency.CheckOptionsOf(ctx)
	options.Budget, options.VerdictOnly = s.budget, true
	verdict, err := s.checker.Check(options.With(ctx), s.History)
	if err != nil {
		return harness.Power{}, err
	}
	return verdict.Power(ctx, s.History), nil
}

// Levels has the isolation levels that --model accepts as names of models. Their histories are of transactions over
// registers.
var Levels = map[string]harness.Guarantee{
	"read-uncommitted": harness.ReadUncommitted,
	"read-committed":   harness.ReadCommitted,
	"read-atomic":      harness.ReadAtomic,
	"causal":           harness.Causal,
	"long-fork":        harness.SnapshotIsolation, // the weakest that rules them out
}

// withoutLevel replaces a level as the model by the requirement of the level.
func (r ReadOptions) withoutLevel() ReadOptions {
	if level, is := Levels[r.Model]; is {
		r.Model = "rw-register"
		r.Require = cmp.Or(r.Require, string(level))
		if level == harness.Causal { // which plain reads and writes can be, too
			r.Model = ""
		}
	}
	return r
}

// Read reads the history that ref names, a run or a file, and chooses its checker. Use the returned context to check
// it.
func (l *Library) Read(ctx context.Context, ref string, r ReadOptions, out string) (context.Context, Subject, error) {
	l.checkFlags = r.Flags
	r = r.withoutLevel()
	if _, err := l.model(r.Model); r.Model != "" && err != nil {
		return ctx, Subject{}, err
	}
	options := consistency.CheckOptionsOf(ctx)
	options.Overdraft = r.Overdraft
	ctx = options.With(ctx)
	view := l.Console.NewLiveView()
	stop := view.Follow(func() runner.Progress { return runner.Progress{Done: "reading " + ref} })
	s, err := l.find(ref, r, out)
	if stop(); err != nil {
		return ctx, s, err
	}
	s.view = view
	if s.Info.Workload == "" && s.History.Unclear != "" { // the other flags need a model
		return ctx, s, nil
	}
	if err := s.begin(r.Initial); err != nil {
		return ctx, s, advice.Refuse("--initial: %v", err)
	}
	if r.Overdraft && !slices.Contains(s.kinds, "transfer") {
		return ctx, s, advice.Refuse("--negative-balances applies only to bank histories, but %s is checked as %s", ref, s.Info.Workload)
	}
	return ctx, s, l.holdTo(&s, r.Require)
}

// begin gives the registers of a history their initial value. Without one, it notes what a file from elsewhere
// suggests.
func (s *Subject) begin(initial string) (err error) {
	if initial == "" && s.Folder != nil {
		return nil
	}
	if initial == "" {
		// The flag cannot name every value: "1" would be the number.
		if value := checkers.SuggestInitial(s.certain()); value != nil && parseInitial(fmt.Sprint(value)) == value {
			note := fmt.Sprintf("the first reads returned %v before any operation had tried to write that value; "+
				"if it is the initial value, add --initial %s", value, layout.Quoted(fmt.Sprint(value)))
			// It can overturn the verdict, and a screen may have room only for the first notes.
			s.History.Notes = slices.Insert(s.History.Notes, 0, note)
		}
		return nil
	}
	s.History, err = checkers.WithInitial(s.History, parseInitial(initial))
	return err
}

// certain returns the history without any order that was only assumed when its file was read.
func (s Subject) certain() history.History {
	if s.History.Order == history.RealTime {
		return s.History
	}
	relaxed, _ := s.History.Relaxed(-1)
	return relaxed
}

func parseInitial(text string) any {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	return text
}

// find reads the run or the file that ref names.
func (l *Library) find(ref string, r ReadOptions, out string) (Subject, error) {
	folder, path, err := l.Locate(ref, out)
	switch {
	case err != nil:
		return Subject{}, err
	case folder.Dir == "":
		return l.readFile(path, r)
	}
	return l.readRun(folder, r)
}

// holdTo sets what the user requires of a history. Without a target that promises anything, nothing else counts then.
func (l *Library) holdTo(s *Subject, text string) error {
	need, err := record.ParseNeeds(text)
	if err != nil {
		return advice.Refuse("--require: %v", err)
	}
	if need.String() == "" {
		return nil
	}
	if err := need.CheckNames(s.Info); err != nil {
		return advice.Refuse("--require: %v", err)
	}
	for _, g := range need.Guarantees {
		if !(harness.Workload{Checker: s.checker}).Checks(g) {
			return advice.Refuse("%s %s", s.Info.Workload, harness.CannotCheck(g)).Try(l.alternativesTo(g, s))
		}
	}
	s.Info.Require = need
	if s.Folder != nil {
		return nil
	}
	s.Info.Promises = []harness.Guarantee{harness.Nothing}
	return recordedIn(s.History, need)
}

// aboutNodes are the guarantees that are checked by what the nodes of a run did, which no history file records.
var aboutNodes = []harness.Guarantee{harness.StaysUp, harness.OneLeader, harness.SameEntries, harness.DetectsDamage}

// recordedIn returns an error if a history file lacks what it takes to check a requirement.
func recordedIn(h history.History, need harness.Needs) error {
	for _, g := range need.Guarantees {
		switch {
		case slices.Contains(aboutNodes, g):
			return advice.Refuse("cannot check --require %s: a history file records only client operations, not the state of the nodes", g).
				Try("check a run directory instead, or remove " + string(g) + " from --require")
		case g == harness.Recovers && !slices.ContainsFunc(h.Strikes, func(s history.Strike) bool { return s.State == history.Healed }):
			return advice.Refuse("cannot check --require %s: the history file does not show any fault being healed", g).
				Try("remove " + string(g) + " from --require")
		}
	}
	need.Guarantees = nil
	if h.Untimed && need.Given() {
		return advice.Refuse("cannot check --require %s: the file has no timestamps", need).
			Try("record a timestamp, in nanoseconds, on each line")
	}
	return nil
}

// alternativesTo suggests what to type when the model of a history cannot check a guarantee: another model that fits
// the history, or else another guarantee.
func (l *Library) alternativesTo(g harness.Guarantee, s *Subject) string {
	fitting := slices.DeleteFunc(l.modelsFor(g), func(name string) bool {
		m, err := l.model(name)
		return err != nil || m.Accepts(s.History) != nil
	})
	if len(fitting) > 0 {
		return "--model " + strings.Join(fitting, ", or ")
	}

	var checkable []string
	for _, other := range consistency.Guarantees() {
		aboutData := other != harness.Recovers && !slices.Contains(aboutNodes, other)
		if aboutData && (harness.Workload{Checker: s.checker}).Checks(other) {
			checkable = append(checkable, string(other))
		}
	}
	if len(checkable) == 0 {
		return "remove --require"
	}
	return "--require one of: " + strings.Join(checkable, ", ")
}

func (l *Library) readRun(folder store.Folder, r ReadOptions) (Subject, error) {
	rec, err := harness.Open(folder.Dir)
	if err != nil {
		return Subject{}, advice.Refuse("%v", err)
	}
	s := Subject{Recorded: rec, budget: r.Budget, Folder: &folder}
	if rec.Info.Command == "" { // a version would have to be looked up, and the run has recorded it
		name, _ := record.SplitOptions(rec.Info.Target)
		name, _, _ = strings.Cut(name, "@")
		s.target, _ = l.Parts.Target(name)
	}

	if r.Model != "" {
		m, err := l.model(r.Model)
		if err != nil {
			return s, err
		}
		s.checker = l.checkerOfModel(m, false)
		s.kinds = m.Functions
		return s, nil
	}

	w, err := l.Parts.Workload(rec.Info.Workload)
	s.checker = w.Checker
	s.kinds = w.Kinds
	return s, err
}

func (l *Library) checkerOfModel(m checkers.Model, guess bool) harness.Checker {
	return hinting{m.Checker(harness.Budget{}), m.Name, l.Models, guess}
}

// hinting is the checker of a model. If a history is not of the model, its error says which model fits. What was not
// understood is no violation.
type hinting struct {
	harness.Checker
	model  string
	others []checkers.Model
	guess  bool // the history is a file whose values were interpreted
}

func (c hinting) Check(ctx context.Context, h history.History) (harness.Verdict, error) {
	v, err := c.Checker.Check(ctx, h)
	if err == nil && c.guess && v.Validity == harness.Invalid {
		if why := h.Misread(); why != "" {
			v = harness.Verdict{Keys: v.Keys, Ops: v.Ops, Reason: "not checked: " + why + " (use --no-guess to treat this as a violation)"}
		}
	}
	if err == nil {
		return v, nil
	}
	if fits, _, none := checkers.Guess(c.others, h); none == nil && fits.Name != c.model {
		err = fmt.Errorf("%w; this history matches another model, so try --model %s", err, fits.Name)
	}
	return v, err
}

// Convergence makes it a [harness.Replicated] if the model's checker is one.
func (c hinting) Convergence() harness.Checker { return consistency.Convergence(c.Checker) }

// Lags forwards [harness.LagChecker].
func (c hinting) Lags(h history.History) bool {
	lag, knowsLag := c.Checker.(consistency.LagChecker)
	return knowsLag && lag.Lags(h)
}

// MayBeDelay forwards what the model's checker knows about late writes.
func (c hinting) MayBeDelay(anomaly string) bool {
	delays, knowsDelays := c.Checker.(interface{ MayBeDelay(string) bool })
	return knowsDelays && delays.MayBeDelay(anomaly)
}

// Accesses forwards the declarations of the model's checker.
func (c hinting) Accesses() history.Accesses { return consistency.AccessesOf(c.Checker) }

// Causality offers the model's checker of causal consistency, if it has one.
func (c hinting) Causality() harness.Checker {
	if c.Checker = consistency.Causality(c.Checker); c.Checker == nil {
		return nil
	}
	return c
}
