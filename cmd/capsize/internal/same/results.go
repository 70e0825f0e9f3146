package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
)

var (
	screen   = layout.TextOptions{Program: "capsize"}
	fullText = layout.TextOptions{Program: "capsize", Full: true}
)

// Checkers give some of their steps only a hundredth of the budget, after which a result depends on the speed of the host. A check that ends
// within maxCheckMS has reached none of those limits.
const (
	checkBudget = 2 * time.Hour
	maxCheckMS  = 60_000
)

// judge returns the results for a record, without what depends on the speed of the host.
func judge(ctx context.Context, s subject) harness.Results {
	res := harness.Judge(ctx, s.rec, s.checker, harness.Budget{Time: checkBudget})
	res.Dir = s.dir
	res.Revision = 0 // it changes with every migration
	for i := range res.Checks {
		if res.Checks[i].DurationMS > maxCheckMS {
			exitOnError(fmt.Errorf("checking %s or one of its variants took over a minute; shorten the record", s.name))
		}
		res.Checks[i].DurationMS = 0
	}
	return res
}

// describeResults returns the results, what other packages derive from them, and the reports that are text.
func describeResults(res harness.Results) outputs {
	files := outputs{}
	files.addJSON(store.ResultsFile, res)
	files.addf(exitCodeFile, "%d", layout.OutcomeOf(res).Exit)
	files.addJSON(identityFile, identitiesOf(res))
	files.addJSON("summary", map[string]any{
		"outcome":      layout.OutcomeOf(res),
		"brief":        runreport.Brief(res),
		"short":        runreport.Short(res),
		"met":          res.Met(),
		"lacks power":  res.LacksPower(),
		"observations": nights.ObservationsOf(res),
		"fingerprint":  nights.FingerprintOf(res, ""),
	})

	in, err := runreport.Gather(res)
	if err != nil {
		files.addf("error", "%v", err)
		return files
	}
	files.render("report.txt", func(w io.Writer) error { return runreport.Text(w, in, screen) })
	files.render("report-full.txt", func(w io.Writer) error { return runreport.Text(w, in, fullText) })
	files.render("report.md", func(w io.Writer) error { return runreport.Markdown(w, in) })
	files.render("junit.xml", func(w io.Writer) error { return runreport.JUnit(w, in) })
	return files
}

// describeInFull adds the reports that take too long to render for every variant.
func describeInFull(res harness.Results) outputs {
	files := describeResults(res)
	in, err := runreport.Gather(res)
	if err != nil {
		return files // it has the error
	}
	meaning := func(anomaly string) string { return "the meaning of " + anomaly }
	files.render("explain.txt", func(w io.Writer) error { return runreport.Explain(w, in, meaning, screen) })
	files.render("report.html", func(w io.Writer) error { return runreport.HTML(w, in) })
	return files
}

// identitiesOf returns the names by which a plan can accept the outcomes of a run.
func identitiesOf(res harness.Results) []nights.Identity {
	var identities []nights.Identity
	for _, observation := range nights.ObservationsOf(res) {
		identities = append(identities, observation.Identity)
	}
	return identities
}
