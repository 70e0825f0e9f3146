package main

import (
	"io"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
)

// The files of a nightly directory.
const (
	nightFile = "nightly.json"
	runLog    = "history.jsonl"
)

// describeNight judges the last night of a directory again: as it was, and with other settings.
func describeNight(out, path string) error {
	folder := store.Folder{Dir: filepath.Dir(path)}
	last, err := nightdir.ReadNight(folder.Dir)
	if err != nil {
		return err
	}
	stored := last.State

	strict := stored
	strict.Accepted = nil
	strict.FailOn = nights.FailOnKnown
	unfinished := stored
	unfinished.Finished = false

	for name, state := range map[string]nights.State{"night": stored, "night-strict": strict, "night-unfinished": unfinished} {
		runs, err := nights.Read(folder.Path(runLog))
		if err != nil {
			return err
		}
		night := seriesreport.GatherNight(nights.Judge(state, runs), folder.Dir)
		if err := outputsOfNight(night).save(filepath.Join(out, folder.Dir, name)); err != nil {
			return err
		}
	}
	return nil
}

func outputsOfNight(night nights.Night) outputs {
	files := outputs{}
	files.addJSON(nightFile, night)
	files.addf(exitCodeFile, "%d", night.Exit)
	files.addJSON(identityFile, map[string][]string{
		"new":     namesOf(night.New),
		"known":   namesOf(night.Known),
		"allowed": namesOf(night.Allowed),
	})
	files.render("nightly.txt", func(w io.Writer) error { return seriesreport.NightText(w, night, "nightly.html", screen) })
	files.render("nightly-full.txt", func(w io.Writer) error { return seriesreport.NightText(w, night, "nightly.html", fullText) })
	files.render("nightly.md", func(w io.Writer) error { return seriesreport.NightMarkdown(w, night) })
	files.render("nightly.html", func(w io.Writer) error { return seriesreport.NightHTML(w, night) })
	files.render("nightly-junit.xml", func(w io.Writer) error { return seriesreport.NightJUnit(w, night) })
	files.render("scoreboard.md", func(w io.Writer) error { return seriesreport.NightScoreboard(w, night) })
	return files
}

func namesOf(failures []nights.Failure) []string {
	var names []string
	for _, f := range failures {
		names = append(names, f.Identity.In(f.Target))
	}
	return names
}
