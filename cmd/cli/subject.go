package cli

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
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
)

// subject is a history to check, with its checker.
type subject struct {
	harness.Recorded
	checker harness.Checker
	kinds   []string // of the operations that the checker's workload or model has
	budget  harness.Budget
	folder  *store.Folder // of the run; nil if the history is a single file
	view    *liveView     // nil if nobody waits for the check
}

func (s subject) judge(ctx context.Context) harness.Results {
	if s.view != nil {
		var stop func()
		ctx, stop = s.view.followCheck(ctx, len(s.History.Pairs), cmp.Or(s.budget.Time, 2*time.Minute))
		defer stop()
	}
	res := harness.Judge(ctx, s.Recorded, s.checker, s.budget)
	if s.History.Order == history.ProcessOrder && res.Verdict == harness.Valid { // the headline does not say what holds
		res.Notes = append(res.Notes, res.Reason)
	}
	return res
}

// levels has the isolation levels that --model accepts as names of models. Their histories are of transactions over
// registers.
var levels = map[string]harness.Guarantee{
	"read-uncommitted": harness.ReadUncommitted,
	"read-committed":   harness.ReadCommitted,
	"read-atomic":      harness.ReadAtomic,
	"causal":           harness.Causal,
	"long-fork":        harness.SnapshotIsolation, // the weakest that rules them out
}

// withoutLevel replaces a level as the model by the requirement of the level.
func (r reading) withoutLevel() reading {
	if level, is := levels[r.model]; is {
		r.model = "rw-register"
		r.require = cmp.Or(r.require, string(level))
		if level == harness.Causal { // which plain reads and writes can be, too
			r.model = ""
		}
	}
	return r
}

// read reads the history that ref names, a run or a file, and chooses its checker. Use the returned context to check
// it.
func (a *app) read(ctx context.Context, ref string, r reading, out string) (context.Context, subject, error) {
	a.checkFlags = r.given(verdictFlags...)
	r = r.withoutLevel()
	if _, err := a.catalogue.model(r.model); r.model != "" && err != nil {
		return ctx, subject{}, err
	}
	ctx, err := r.within(ctx)
	if err != nil {
		return ctx, subject{}, err
	}
	options := harness.CheckOptionsOf(ctx)
	options.Overdraft = r.overdraft
	ctx = options.With(ctx)
	view := a.newLiveView()
	stop := view.follow(func() progress { return progress{done: "reading " + ref} })
	s, err := a.find(ref, r, out)
	if stop(); err != nil {
		return ctx, s, err
	}
	s.view = view
	if s.Info.Workload == "" && s.History.Unclear != "" { // the other flags need a model
		return ctx, s, nil
	}
	if err := s.begin(r.initial); err != nil {
		return ctx, s, advice.Refuse("--initial: %v", err)
	}
	if r.overdraft && !slices.Contains(s.kinds, "transfer") {
		return ctx, s, advice.Refuse("--negative-balances applies only to bank histories, but %s is checked as %s", ref, s.Info.Workload)
	}
	return ctx, s, a.holdTo(&s, r.require)
}

// begin gives the registers of a history their initial value. Without one, it notes what a file from elsewhere
// suggests.
func (s *subject) begin(initial string) (err error) {
	if initial == "" && s.folder != nil {
		return nil
	}
	if initial == "" {
		// The flag cannot name every value: "1" would be the number.
		if value := checkers.SuggestInitial(s.certain()); value != nil && parseInitial(fmt.Sprint(value)) == value {
			s.History.Notes = append(s.History.Notes, fmt.Sprintf("the first reads returned %v before any operation had tried "+
				"to write that value; if it is the initial value, add --initial %s", value, report.Quoted(fmt.Sprint(value))))
		}
		return nil
	}
	s.History, err = checkers.WithInitial(s.History, parseInitial(initial))
	return err
}

// certain returns the history without any order that was only assumed when its file was read.
func (s subject) certain() history.History {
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
func (a *app) find(ref string, r reading, out string) (subject, error) {
	folder, path, err := a.locate(ref, out)
	switch {
	case err != nil:
		return subject{}, err
	case folder.Dir == "":
		return a.readFile(path, r)
	}
	return a.readRun(folder, r)
}

// holdTo sets what the user requires of a history. Without a target that promises anything, nothing else counts then.
func (a *app) holdTo(s *subject, text string) error {
	need, err := harness.ParseNeeds(text)
	if err != nil {
		return advice.Refuse("--require: %v", err)
	}
	if !need.Given() {
		return nil
	}
	for _, g := range need.Guarantees {
		if !(harness.Workload{Checker: s.checker}).Checks(g) {
			return advice.Refuse("%s %s", s.Info.Workload, harness.CannotCheck(g)).Try(a.alternativesTo(g, s))
		}
	}
	s.Info.Require = need
	if s.folder != nil {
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
func (a *app) alternativesTo(g harness.Guarantee, s *subject) string {
	fitting := slices.DeleteFunc(a.catalogue.modelsFor(g), func(name string) bool {
		m, err := a.catalogue.model(name)
		return err != nil || m.Accepts(s.History) != nil
	})
	if len(fitting) > 0 {
		return "--model " + strings.Join(fitting, ", or ")
	}

	var checkable []string
	for _, other := range harness.Guarantees() {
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

func (a *app) readRun(folder store.Folder, r reading) (subject, error) {
	rec, err := harness.Open(folder)
	if err != nil {
		return subject{}, advice.Refuse("%v", err)
	}
	s := subject{Recorded: rec, budget: r.budget(), folder: &folder}

	if r.model != "" {
		m, err := a.catalogue.model(r.model)
		if err != nil {
			return s, err
		}
		s.checker = a.checkerOfModel(m, false)
		s.kinds = m.Functions
		return s, nil
	}

	w, err := a.runner().Parts.Workload(rec.Info.Workload)
	s.checker = w.Checker
	s.kinds = w.Kinds
	return s, err
}

func (a *app) checkerOfModel(m checkers.Model, guess bool) harness.Checker {
	return hinting{m.Checker(harness.Budget{}), m.Name, a.catalogue.Models, guess}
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
func (c hinting) Convergence() harness.Checker { return harness.Convergence(c.Checker) }

// Causality offers the model's checker of causal consistency, if it has one.
func (c hinting) Causality() harness.Checker {
	if c.Checker = harness.Causality(c.Checker); c.Checker == nil {
		return nil
	}
	return c
}
