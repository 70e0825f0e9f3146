package harness

import (
	"context"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// lacks reports whether the target's clients are known to have no way to make an operation.
func (a About) lacks(f string) bool { return a.Operations != nil && !slices.Contains(a.Operations, f) }

// checkOperations returns an error if the workload needs an operation that is known to be missing before the start.
func (t Test) checkOperations() error {
	about := AboutOf(t.Target)
	for _, f := range t.Workload.Kinds {
		switch {
		case t.Workload.Optional[f] != "":
		case slices.Contains(t.Without, f):
			return refuse("the workload %s cannot run without %s", t.Workload.Name, f)
		case about.lacks(f):
			return t.untestable(record.Omission{F: f, Reason: "no request is defined for " + f})
		}
	}
	return nil
}

// chooseOperations decides which of the workload's operations the load uses, and records that in r.info.
func (r *run) chooseOperations(ctx context.Context) error {
	about := AboutOf(r.test.Target)
	if err := r.leaveOutIf(about.lacks); err != nil {
		return err
	}
	if err := r.checkContract(ctx); err != nil {
		return err
	}
	if err := r.examineApplication(ctx); err != nil {
		return err
	}
	// Test.Without comes last. A replay has it set to what the original run found out above, and in virtual time, both runs must do
	// the same work to get the same history.
	return r.leaveOutIf(func(f string) bool { return slices.Contains(r.test.Without, f) })
}

func (r *run) leaveOutIf(missing func(f string) bool) error {
	for _, f := range r.test.Workload.Kinds {
		if !missing(f) {
			continue
		}
		if err := r.leaveOut(record.Omission{F: f}); err != nil {
			return err
		}
	}
	return nil
}

// leaveOut removes an operation from the run, or returns an error if the workload cannot do without it.
func (r *run) leaveOut(o record.Omission) error {
	if isLeftOut(r.info.LeftOut, o.F) {
		return nil
	}
	o.Summary = r.test.Workload.Optional[o.F]
	if o.Summary == "" {
		return r.test.untestable(o)
	}
	r.info.LeftOut = append(r.info.LeftOut, o)
	r.info.Kinds = slices.DeleteFunc(slices.Clone(r.info.Kinds), func(f string) bool { return isLeftOut(r.info.LeftOut, f) })
	return nil
}

// untestable returns the refusal of a test whose workload needs an operation that the server lacks.
func (t Test) untestable(o record.Omission) error {
	advice := remedy.Textf("choose another %s, or describe the server's requests with %s or %s",
		remedy.Set("workload"), remedy.Set("call"), remedy.Set("client"))
	switch advisor := t.Target.(type) {
	case interface{ ContractAdvice(f string) remedy.Text }:
		advice = advisor.ContractAdvice(o.F)
	case interface{ ContractAdvice(f string) string }: // a target outside this module
		if own := advisor.ContractAdvice(o.F); own != "" {
			advice = remedy.Plain(strings.ReplaceAll(own, "\n", remedy.NextLine))
		}
	}

	var exchange remedy.Text
	if o.Request != "" {
		exchange = remedy.Text{{Label: "sent"}, {Literal: o.Request}, {Label: "got"}, {Literal: o.Response}}
		advice = remedy.Textf("%s"+remedy.NextLine+"(%s skips this check)", advice, remedy.Set("no-contract"))
	}
	return remedy.With(refuse("cannot run the workload %s: %s%s", t.Workload.Name, o.Reason, exchange), advice)
}

func isLeftOut(all record.Omissions, f string) bool {
	return slices.ContainsFunc(all, func(o record.Omission) bool { return o.F == f })
}

func leftOutOperations(all record.Omissions) []string {
	var fs []string
	for _, o := range all {
		fs = append(fs, o.F)
	}
	return fs
}
