package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/checkers"
	"github.com/capsize-dev/capsize/checkers/isolation"
	"github.com/capsize-dev/capsize/checkers/linearizable"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
)

// reading is the options for reading and checking a history.
type reading struct {
	judging
	fileFlags
	require   string
	initial   string
	overdraft bool
	timeout   time.Duration
	megabytes int64
}

func (r reading) budget() harness.Budget {
	return harness.Budget{Time: r.timeout, Memory: r.megabytes << 20}
}

func (a *app) checkCommand() *cobra.Command {
	var r reading
	var o output
	var save bool
	c := &cobra.Command{
		Use:   "check FILE|RUN",
		Short: "judge a recorded history",
		Long: `check judges a history that is on disk: that of a run (its folder, the beginning
of its name, latest), or a file of capsize (.jsonl), of Jepsen (history.edn, or a
log, or its directory), of Maelstrom, Elle, porcupine or of your own (JSON), also
one compressed with gzip or zstd. What is not said is guessed, and what was
guessed is printed. --no-guess takes the values as they are.

A run is held to what its target promises, and a file to the strongest guarantee
of its model. --require says what you need instead, or besides what is promised.
The exit codes are those of capsize run. Nothing is written,
unless --report names a file or --save replaces the run's results.json and
reports.`,
		Example: `  capsize check latest
  capsize check history.edn --independent --report report.html
  capsize check elle/histories/list-append.json`,
		Args:              takes(1, 1, "needs one history to judge", "capsize check latest, or capsize check FILE"),
		RunE:              func(c *cobra.Command, args []string) error { return a.check(c.Context(), args[0], r, o, save) },
		ValidArgsFunction: a.completeRuns(&o),
	}
	o.bind(c)
	r.bind(c, a.catalogue.modelNames())
	r.bindRequire(c)
	c.Flags().BoolVar(&save, "save", false, "replace the run's results.json and reports, and point latest to it")
	c.Flags().StringVar(&o.page, "report", "", "write the report to this HTML file")
	return c
}

func (r *reading) bind(c *cobra.Command, models []string) {
	boundMemory(c)
	r.fileFlags.bind(c, models)
	c.Flags().StringVar(&r.initial, "initial", "", "the value that every register has at first, such as 0 (default: none)")
	c.Flags().BoolVar(&r.overdraft, "negative-balances", false, "the accounts of a bank may be below zero")
	r.judging.bind(c)
	c.Flags().DurationVar(&r.timeout, "timeout", 0, "how long judging may take (default 2m)")
	c.Flags().Int64Var(&r.megabytes, "check-memory", 0, "how much memory judging may take, in MB (default 2048)")
}

func (r *reading) bindRequire(c *cobra.Command) {
	c.Flags().Var((*commaList)(&r.require), "require", requireUsage)
}

// commaList is a comma-separated flag that may be repeated, so that no requirement is silently dropped.
type commaList string

func (l *commaList) String() string { return string(*l) }
func (*commaList) Type() string     { return "string" }

func (l *commaList) Set(value string) error {
	*l = commaList(strings.Trim(string(*l)+","+value, ","))
	return nil
}

// verdictFlags are the flags that can change a verdict. A command that checks the history again must repeat them.
var verdictFlags = []string{
	"format", "model", "independent", "no-guess", "initial", "negative-balances", "require", "engine", "every-key",
	"timeout", "check-memory",
}

// given returns those of the named flags that are on the command line, quoted for a shell and each after a space.
func (r reading) given(names ...string) string {
	var line strings.Builder
	for _, name := range names {
		if !r.changed(name) {
			continue
		}
		flag := r.parsed.Lookup(name)
		switch value := flag.Value.String(); {
		case flag.Value.Type() != "bool":
			fmt.Fprintf(&line, " --%s %s", name, report.Quoted(value))
		case value == "true":
			fmt.Fprintf(&line, " --%s", name)
		default:
			fmt.Fprintf(&line, " --%s=false", name)
		}
	}
	return line.String()
}

// witnessFlags returns the flags, besides --model, for checking operations that were taken from the history. They are
// written with their keys and initial values, and as they were understood.
func (r reading) witnessFlags() string {
	flags := r.given("negative-balances", "require")
	if r.options().ExactTypes {
		flags += " --no-guess"
	}
	return flags
}

// judging is the options for the checker of linearizability.
type judging struct {
	engine string
	every  bool
}

func (j *judging) bind(c *cobra.Command) {
	c.Flags().StringVar(&j.engine, "engine", "",
		"decide linearizability by this alone: "+strings.Join(linearizable.Engines(), ", ")+" (default: what is fastest)")
	c.Flags().BoolVar(&j.every, "every-key", false,
		"search on for an order of every key, though a violation of one is proven")
	complete(c, "engine", linearizable.Engines())
}

// within returns a context that carries the options.
func (j judging) within(ctx context.Context) (context.Context, error) {
	o := harness.CheckOptionsOf(ctx)
	o.EveryKey = j.every
	ctx = o.With(ctx)
	if j.engine == "" {
		return ctx, nil
	}
	ctx, err := linearizable.WithEngine(ctx, j.engine)
	if err != nil {
		return nil, advice.Refuse("--engine: %v", err)
	}
	return ctx, nil
}

func (a *app) check(ctx context.Context, ref string, r reading, o output, save bool) error {
	ctx, s, err := a.read(ctx, ref, r, o.out)
	if err != nil {
		return err
	}
	if save && (s.folder == nil || isZip(ref)) {
		return advice.Refuse("%s is not part of a run, so there is nowhere to save results", ref).
			Try("leave --save out")
	}
	res := s.judge(ctx)
	if slices.ContainsFunc(res.Findings, func(f harness.Finding) bool { return f.Name == isolation.NegativeBalance }) {
		res.Notes = append(res.Notes, "if accounts may be below zero, add --negative-balances")
	}
	if _, broadcast := res.Kinds["broadcast"]; broadcast && res.Verdict == harness.Invalid && !res.Require.Given() {
		res.Notes = append(res.Notes, "Maelstrom only requires that a broadcast arrives in the end: add --require converges")
	}
	if s.folder != nil {
		res.Dir = s.folder.Dir
	}
	if save && ctx.Err() == nil { // an interrupted check must not replace the results of a complete one
		a.warn(errors.Join(res.Save(*s.folder), report.Write(res)))
	}
	a.exit = exitCode(res)
	if o.page != "" {
		in, err := a.gather(res)
		if err != nil {
			return err
		}
		if err := writePage(o.page, func(w io.Writer) error { return report.HTML(w, in) }); err != nil {
			return err
		}
	}
	return a.present(res, o)
}

// subject is a history to check, with its checker.
type subject struct {
	harness.Recorded
	checker harness.Checker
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
	if r.overdraft && s.checker.Name() != "bank" {
		return ctx, s, advice.Refuse("--negative-balances is for banks, and %s is of %s", ref, s.Info.Workload)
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
			s.History.Notes = append(s.History.Notes, fmt.Sprintf("the first reads returned %v, which no operation had tried to "+
				"write yet: if that is the initial value, add --initial %s", value, report.Quoted(fmt.Sprint(value))))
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
var aboutNodes = []harness.Guarantee{harness.StaysUp, harness.OneLeader, harness.SameEntries}

// recordedIn returns an error if a history file lacks what it takes to check a requirement.
func recordedIn(h history.History, need harness.Needs) error {
	for _, g := range need.Guarantees {
		switch {
		case slices.Contains(aboutNodes, g):
			return advice.Refuse("--require %s: a history file does not record what the nodes did", g).
				Try("check a run of capsize, or leave " + string(g) + " out")
		case g == harness.Recovers && !slices.ContainsFunc(h.Strikes, func(s history.Strike) bool { return s.State == history.Healed }):
			return advice.Refuse("--require %s: the file records no fault that was healed", g).Try("leave " + string(g) + " out")
		}
	}
	need.Guarantees = nil
	if h.Untimed && need.Given() {
		return advice.Refuse("--require %s: the file has no times", need).Try("record a time, in nanoseconds, on each line")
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
		return "leave --require out"
	}
	return "--require one of: " + strings.Join(checkable, ", ")
}

func (a *app) readRun(folder store.Folder, r reading) (subject, error) {
	rec, err := harness.Open(folder)
	if err != nil {
		return subject{}, advice.Refuse("%v", err)
	}
	checker, err := a.checkerOf(rec.Info.Workload, r)
	return subject{Recorded: rec, checker: checker, budget: r.budget(), folder: &folder}, err
}

func (a *app) checkerOf(workload string, r reading) (harness.Checker, error) {
	if r.model != "" {
		m, err := a.catalogue.model(r.model)
		if err != nil {
			return nil, err
		}
		return a.checkerOfModel(m, false), nil
	}
	w, err := a.parts().Workload(workload)
	return w.Checker, err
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
			v = harness.Verdict{Keys: v.Keys, Ops: v.Ops, Reason: "not judged: " + why + " (--no-guess makes that a violation)"}
		}
	}
	if err == nil {
		return v, nil
	}
	if fits, _, none := checkers.Guess(c.others, h); none == nil && fits.Name != c.model {
		err = fmt.Errorf("%w; --model %s fits the history", err, fits.Name)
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

// completeRuns completes the names of runs.
func (a *app) completeRuns(o *output) func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		names := []string{store.Latest, store.LatestFailed}
		runs, _ := store.List(o.out)
		for _, f := range runs {
			names = append(names, f.ID())
		}
		return names, cobra.ShellCompDirectiveDefault
	}
}
