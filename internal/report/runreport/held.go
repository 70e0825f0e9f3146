package runreport

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// heldSteps says which guarantees held if the verdict is unknown only because others are undecided, and how to check only those.
func heldSteps(in figure.Input) []step {
	r := in.Results
	held := heldGuarantees(r)
	if len(held) == 0 {
		return nil
	}

	list := strings.Join(held, ",")
	text := "these guarantees held: " + strings.Join(held, ", ")
	switch {
	case in.Info.Command != "":
		return []step{stepf(`%s. To check only those, run with "%s"`, text, remedy.Set("promises", list))}
	case in.Info.Schema != "": // a requirement adds to the promises of a target, and cannot replace them
		return []step{{Text: text}}
	case r.Require.Given():
		return []step{stepf(`%s. To check only those, use "%s" instead`, text, remedy.Set("require", list))}
	}
	require := cmdline.Flag{Name: "require", Value: list}
	return []step{{Text: text + ". This command checks only those", Command: recheckCommand(in, "check") + " " + require.String()}}
}

// heldGuarantees returns the strongest guarantees that the checks verified. It returns none if no guarantee is undecided, or if the
// doubt concerns the whole run.
func heldGuarantees(r harness.Results) []string {
	isUndecided := func(c record.Check) bool { return c.Verdict == harness.Unknown || len(c.WhyUnknown) > 0 }
	if !r.IsComplete() || !slices.ContainsFunc(r.Checks, isUndecided) {
		return nil
	}

	verified := slices.DeleteFunc(consistency.Guarantees(), func(g harness.Guarantee) bool {
		return !slices.ContainsFunc(r.Checks, func(c record.Check) bool { return verifies(c, g) })
	})
	var held []string
	for _, g := range verified {
		if !slices.ContainsFunc(verified, func(other harness.Guarantee) bool { return other != g && other.Includes(g) }) {
			held = append(held, string(g))
		}
	}
	return held
}

// verifies reports whether a check has shown a guarantee. An inconclusive check that names no undecided guarantee has shown none.
func verifies(c record.Check, g harness.Guarantee) bool {
	if c.Verdict == harness.Unknown && len(c.WhyUnknown) == 0 {
		return false
	}
	return c.Weaker[g] == harness.Valid || c.Verdict == harness.Valid && c.Guarantee == g
}
