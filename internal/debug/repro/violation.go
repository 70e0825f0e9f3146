package repro

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/shape"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/internal/text/slice"
)

// Violations returns what went wrong in a run, beginning with its headline. The faults are left out: they are those of the plan.
func Violations(res harness.Results) []nights.Fingerprint {
	return slice.Map(res.Findings, func(f harness.Finding) nights.Fingerprint {
		res.Findings = []harness.Finding{f}
		return nights.FingerprintOf(res, "")
	})
}

// KnownViolation is a recorded run with a violation, or a plan that may show one.
type KnownViolation struct {
	Name    string
	Plan    plans.Plan
	Want    nights.Fingerprint // the zero value if any counts
	Results harness.Results
	// Identity, unless it is "", narrows Want to one crash.
	Identity nights.Identity
	// Shape narrows Want to one bug. See [KnownViolation.Narrow].
	Shape shape.Shape
}

// Narrow makes only findings with the shape of the recorded one count as the violation. The test of a fix does not call
// it, because any violation with that name refutes the fix.
func (s *KnownViolation) Narrow() {
	if len(s.Results.Findings) > 0 {
		s.Shape = shape.In(s.Results).Of(s.Results.Findings[0])
	}
}

// WithNamesakesApart renames the findings of a run that have only the name of the violation, so that they count as
// others.
func (s KnownViolation) WithNamesakesApart(res harness.Results) harness.Results {
	shapes := sync.OnceValue(func() shape.Run { return shape.In(res) })
	renamed := res
	renamed.Findings = slice.Map(res.Findings, func(f harness.Finding) harness.Finding {
		switch {
		case f.Name != s.Want.Anomaly:
		case s.Identity != "" && !s.Identity.Describes(f):
			f.Name = "another " + f.Name
		case s.Identity == "" && s.Shape != (shape.Shape{}) && !shapes().Has(f, s.Shape):
			f.Name = "another " + shapes().Of(f).Name(f.Name)
		}
		return f
	})
	return renamed
}

// IndexIn returns which finding of a run is the violation, or -1.
func (s KnownViolation) IndexIn(res harness.Results) int {
	return slices.Index(Violations(s.WithNamesakesApart(res)), s.Want)
}

// Anomaly names the violation.
func (s KnownViolation) Anomaly() string { return cmp.Or(s.Want.Anomaly, "any violation") }

// KnownViolation reads the run, the zip or the plan that ref names.
func (rp *Repeater) KnownViolation(ctx context.Context, ref, out string) (KnownViolation, error) {
	ref = runOfPlan(ref)
	if plans.IsFile(ref) {
		p, err := rp.Gate.ReadPlan(ref)
		return KnownViolation{Name: ref, Plan: p}, err
	}
	folder, err := rp.Records.FolderOf(out, ref)
	if err != nil {
		return KnownViolation{}, err
	}
	s := KnownViolation{Name: folder.Dir} // latest will soon be another run
	if records.IsPacked(ref) {
		s.Name = ref
	}
	if s.Results, err = rp.Records.ResultsOf(ctx, folder); err != nil {
		return s, console.Suggest(advice.Refuse("%v", err), records.CheckAndSave(ref, folder))
	}
	info, err := harness.ReadInfo(folder.Dir)
	if err != nil {
		return s, advice.Refuse("%v", err)
	}
	if len(s.Results.Findings) == 0 {
		return s, refuseRunWithoutFindings(ref, folder, info, s.Results)
	}
	s.Want = Violations(s.Results)[0]
	if info.FromGoTest() {
		return s, remedy.Verbatim(advice.Refuse("run %s was created by a Go test, and only that test can repeat it", info.ID).
			Try(console.OneLine(info.Repro) + remedy.NextLine + "add -capsize.time=5s for a shorter run; edit the test to change other options"))
	}
	s.Plan, err = rp.planOfRun(ref, folder, info)
	return s, err
}

// runOfPlan returns the directory of a run if ref is the plan in that directory, and otherwise ref.
func runOfPlan(ref string) string {
	if _, err := os.Stat(filepath.Join(filepath.Dir(ref), store.RunFile)); err == nil && plans.IsFile(ref) {
		return filepath.Dir(ref)
	}
	return ref
}

// planOfRun reads the plan that repeats a run. ref is how the user has named the run.
func (rp *Repeater) planOfRun(ref string, folder store.Folder, info harness.RunInfo) (plans.Plan, error) {
	p, err := plans.Read(folder.Path(store.ReproFile))
	if err != nil {
		return p, err
	}
	if _, err := rp.Runner.Parts.Target(p.Target); err != nil && !p.IsProgram() && len(info.Argv) > 0 {
		return p, advice.Refuse("run %s uses the target %s, which is not built into this executable", info.ID, p.Target).
			Try("repeat this command with the executable that recorded the run: " + console.OneLine(filepath.Base(info.Argv[0])))
	}
	p.File = "" // each run has a plan of its own
	return p, rp.Gate.AdmitPlan(p, ref)
}

// refuseRunWithoutFindings explains why a run has no violation to look for, and how to repeat it anyway.
func refuseRunWithoutFindings(ref string, folder store.Folder, info harness.RunInfo, res harness.Results) error {
	refusal := advice.Refuse("run %s found no anomalies, so there is nothing to reproduce", folder.ID())
	if len(res.Unconfirmed) > 0 && len(res.Unsimulated) > 0 {
		refusal = advice.Refuse("run %s has no confirmed finding, so there is nothing to reproduce", folder.ID())
		refusal.Why = console.OneLine(res.Unsimulated[0].Text)
	}
	if records.IsPacked(ref) || info.FromGoTest() { // there is no plan to name
		return refusal
	}
	return console.Suggest(refusal, cmdline.New("run", folder.Path(store.ReproFile)).Allowing(info.NeedsTrust()))
}

// LookFor chooses another violation of the run than that of its headline, by its name or its identity.
func (s *KnownViolation) LookFor(name string) error {
	if name == "" {
		return nil
	}
	var names []string
	for i, v := range Violations(s.Results) {
		if id := nights.Identity(name); v.Anomaly == name || id.Describes(s.Results.Findings[i]) {
			s.Want = v
			if v.Anomaly != name {
				s.Identity = id
			}
			s.Results.Findings = slices.Concat(s.Results.Findings[i:], s.Results.Findings[:i]) // it comes first
			return nil
		}
		names = append(names, strconv.Quote(v.Anomaly))
	}
	return advice.Refuse("%s does not contain a violation named %q", s.Name, name).Try("--violation " + strings.Join(names, ", or "))
}
