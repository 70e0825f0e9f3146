package main

import (
	"context"
	"io"
	"path/filepath"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/nights"
	"github.com/capsize-dev/capsize/harness/report"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/workloads"
)

// maxVariedOps keeps the variants to the small runs, so that a pass takes seconds.
const maxVariedOps = 600

var (
	screen   = report.TextOptions{Program: "capsize"}
	fullText = report.TextOptions{Program: "capsize", Full: true}
)

// describeRun describes a run's directory: checked again, with its stored results, and with each variant.
func describeRun(out, path string) error {
	folder := store.Folder{Dir: filepath.Dir(path)}
	out = filepath.Join(out, folder.Dir)
	rec, err := harness.Open(folder)
	if err != nil {
		return err
	}
	workload, err := workloads.ByName(rec.Info.Workload)
	if err != nil {
		return err
	}

	cases := map[string]outputs{}
	cases["checked"] = describeInFull(judge(rec, workload.Checker, folder.Dir))
	// The results of the earliest releases are refused.
	if stored, err := harness.ReadResults(folder); err == nil {
		stored.Recorded = &rec
		cases["stored"] = describeResults(stored)
	}
	if len(rec.History.Pairs) <= maxVariedOps {
		for _, v := range variants {
			cases[v.name] = describeResults(judge(v.of(rec), workload.Checker, folder.Dir))
		}
	}

	for name, files := range cases {
		if err := files.save(filepath.Join(out, name)); err != nil {
			return err
		}
	}
	return nil
}

// judge returns the results for a record, without what depends on the speed of the host.
func judge(rec harness.Recorded, checker harness.Checker, dir string) harness.Results {
	res := harness.Judge(context.Background(), rec, checker, harness.Budget{})
	res.Dir = dir
	for i := range res.Checks {
		res.Checks[i].DurationMS = 0
	}
	return res
}

// describeResults returns the results, what other packages derive from them, and the reports that are text.
func describeResults(res harness.Results) outputs {
	files := outputs{}
	files.addJSON(store.ResultsFile, res)
	files.addf("exit-code", "%d", report.OutcomeOf(res).Exit)
	files.addJSON("failure-identity", identitiesOf(res))
	files.addJSON("summary", map[string]any{
		"outcome":      report.OutcomeOf(res),
		"brief":        report.Brief(res),
		"short":        report.Short(res),
		"met":          res.Met(),
		"lacks power":  res.LacksPower(),
		"observations": nights.ObservationsOf(res),
		"fingerprint":  nights.FingerprintOf(res, ""),
	})

	in, err := report.Gather(res)
	if err != nil {
		files.addf("error", "%v", err)
		return files
	}
	files.render("report.txt", func(w io.Writer) error { return report.Text(w, in, screen) })
	files.render("report-full.txt", func(w io.Writer) error { return report.Text(w, in, fullText) })
	files.render("report.md", func(w io.Writer) error { return report.Markdown(w, in) })
	files.render("junit.xml", func(w io.Writer) error { return report.JUnit(w, in) })
	return files
}

// describeInFull adds the reports that take too long to render for every variant.
func describeInFull(res harness.Results) outputs {
	files := describeResults(res)
	in, err := report.Gather(res)
	if err != nil {
		return files // it has the error
	}
	meaning := func(anomaly string) string { return "the meaning of " + anomaly }
	files.render("explain.txt", func(w io.Writer) error { return report.Explain(w, in, meaning, screen) })
	files.render("report.html", func(w io.Writer) error { return report.HTML(w, in) })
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
