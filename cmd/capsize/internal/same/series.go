package main

import (
	"errors"
	"io"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
)

// runsIn returns the runs that are directly in a directory.
func runsIn(dir string) []store.Folder {
	files, _ := filepath.Glob(filepath.Join(dir, "*", store.RunFile)) // no record's name has a special character
	var folders []store.Folder
	for _, file := range files {
		folders = append(folders, store.Folder{Dir: filepath.Dir(file)})
	}
	return folders
}

// describeSeries treats the stored runs of a directory as the runs of one command, and as those of a comparison.
func describeSeries(out, dir string) error {
	var runs []figure.Input
	for _, folder := range runsIn(dir) {
		res, err := harness.ReadResults(folder.Dir)
		if errors.Is(err, harness.ErrOtherResults) {
			continue
		}
		if err != nil {
			return err
		}
		in, err := runreport.Gather(res)
		if err != nil {
			return err
		}
		runs = append(runs, in)
	}
	if len(runs) == 0 {
		return nil
	}
	return errors.Join(
		outputsOfRuns(runs).save(filepath.Join(out, dir, "as-series")),
		outputsOfComparison(runs).save(filepath.Join(out, dir, "as-comparison")),
	)
}

func outputsOfRuns(runs []figure.Input) outputs {
	series := seriesreport.Runs{Target: runs[0].Results.Target, Wanted: len(runs), Virtual: runs[0].Info.Runtime == harness.VirtualRuntime}
	for i, in := range runs {
		series.Add(seriesreport.Run{Seed: uint64(i), Results: in.Results, Exit: layout.OutcomeOf(in.Results).Exit})
	}

	files := outputs{}
	files.addf(exitCodeFile, "%d", series.Exit())
	files.addf("series.txt", "%s", series.String())
	files.addJSON("series.json", series.Together())
	files.render("series-accepted.txt", func(w io.Writer) error { return series.AcceptedText(w, screen) })
	return files
}

func outputsOfComparison(runs []figure.Input) outputs {
	comparison := comparereport.Comparison{Command: "capsize compare", Setting: "The runs of one directory."}
	for _, in := range runs {
		i := slices.IndexFunc(comparison.Targets, func(t *comparereport.Compared) bool { return t.Target == in.Results.Target })
		if i < 0 {
			i = len(comparison.Targets)
			comparison.Targets = append(comparison.Targets, &comparereport.Compared{Target: in.Results.Target})
		}
		comparison.Targets[i].Add(in)
	}
	comparison.Finish()

	files := outputs{}
	files.addJSON("comparison.json", comparison)
	files.render("comparison.txt", func(w io.Writer) error { return comparison.Text(w, screen) })
	files.render("comparison-full.txt", func(w io.Writer) error { return comparison.Text(w, fullText) })
	files.render("comparison-tradeoffs.txt", func(w io.Writer) error { return comparison.Tradeoffs(w, screen) })
	files.render("comparison.md", comparison.Markdown)
	files.render("comparison.html", comparison.HTML)
	return files
}
