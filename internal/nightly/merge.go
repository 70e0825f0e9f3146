package nightly

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/series/records"
)

// Merge combines the directories of the shards of a nightly run in out, and returns what they found together.
func Merge(dirs []string, out string) (judged nights.Night, err error) {
	parts, state, err := readParts(dirs)
	if err != nil {
		return judged, err
	}
	var history []nights.Run
	var covered coverageOfNight
	for _, p := range parts {
		if err := covered.merge(p.dir); err != nil {
			return judged, err
		}
		for _, r := range p.history {
			if r.Night == p.state.Name {
				r.Night = state.Name
			}
			if r.ReportedBy == p.state.Name {
				r.ReportedBy = state.Name
			}
			history = append(history, r)
		}
	}
	history = nights.Latest(history)
	slices.SortStableFunc(history, func(a, b nights.Run) int { return strings.Compare(a.Night, b.Night) })
	if err := store.CreateOutDir(out); err != nil {
		return judged, advice.Refuse("cannot create the --out directory: %v", err)
	}
	unlock, err := lock(filepath.Join(out, nightdir.HistoryFile))
	if err != nil {
		return judged, err
	}
	defer unlock()
	for _, p := range parts {
		if err := errors.Join(copyRuns(p.dir, out, state.PublishedOn), copyVerdicts(p.dir, out)); err != nil {
			return judged, err
		}
	}
	judged, err = writeNight(out, state, history, covered)
	if err == nil && state.Finished {
		markReported(history, state.Name)
	}
	return judged, errors.Join(nights.Write(filepath.Join(out, nightdir.HistoryFile), history), err)
}

// part is the folder of one machine.
type part struct {
	dir     string
	state   nights.State
	history []nights.Run
}

// readParts reads the parts of a night, and returns what is known of the whole.
func readParts(dirs []string) ([]part, nights.State, error) {
	var parts []part
	var all nights.State
	finished := map[string]bool{} // by shard
	for _, dir := range dirs {
		p := part{dir: dir}
		last, err := nightdir.ReadNight(dir)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, all, advice.Refuse("%s does not contain %s: either capsize nightly did not write this directory, "+
				"or the shard crashed at startup", dir, nightdir.NightFile)
		}
		if err != nil {
			return nil, all, advice.Refuse("%v", err)
		}
		p.state = last.State
		if p.history, err = nights.Read(filepath.Join(dir, nightdir.HistoryFile)); err != nil {
			return nil, all, err
		}
		if len(parts) == 0 || p.state.Name < all.Name {
			all.Name, all.Began = p.state.Name, p.state.Began
		}
		all.Spent = max(all.Spent, p.state.Spent)
		all.FailOn = cmp.Or(all.FailOn, p.state.FailOn)
		all.Plan = append(all.Plan, p.state.Plan...)
		all.PublishedOn = cmp.Or(all.PublishedOn, p.state.PublishedOn)
		all.Host = cmp.Or(all.Host, p.state.Host)
		if all.Published == nil { // every shard has the whole list
			all.Published = p.state.Published
		}
		if all.Accepted == nil {
			all.Accepted = p.state.Accepted
		}
		finished[p.state.Shard] = finished[p.state.Shard] || p.state.Finished
		parts = append(parts, p)
	}
	slices.SortFunc(all.Plan, func(a, b nights.Cell) int { return strings.Compare(a.Name, b.Name) })
	all.Plan = slices.Compact(all.Plan)
	all.Missing = missing(finished)
	all.Finished = len(all.Missing) == 0
	return parts, all, nil
}

// missing returns the shards that did not finish, or of which there is no folder.
func missing(finished map[string]bool) []string {
	var names []string
	for shard, done := range finished {
		_, count, err := parseShard(shard, os.Getenv)
		if err == nil && count > 1 {
			for i := range count {
				if name := fmt.Sprintf("%d/%d", i+1, count); !finished[name] && !slices.Contains(names, name) {
					names = append(names, name)
				}
			}
		} else if !done {
			names = append(names, "1/1 (not sharded)")
		}
	}
	slices.Sort(names)
	return names
}

// copyRuns copies the folders of runs that are not there yet.
func copyRuns(from, to, publishedOn string) error {
	entries, err := os.ReadDir(filepath.Join(from, nightdir.RunsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, e := range entries {
		target := filepath.Join(to, nightdir.RunsDir, e.Name())
		if _, missing := os.Stat(target); e.IsDir() && missing != nil {
			err = errors.Join(err, os.CopyFS(target, os.DirFS(filepath.Join(from, nightdir.RunsDir, e.Name()))))
			records.RewriteReports(target, publishedOn)
		}
	}
	return err
}

// copyVerdicts copies the verdicts of whole nights, which a shard has if it began with a copy of a merged directory.
func copyVerdicts(from, to string) error {
	verdicts, err := nightdir.ReadVerdicts(from)
	if err != nil {
		return err
	}
	maps.DeleteFunc(verdicts, func(_ string, v nightdir.Verdict) bool { return v.Shard != "" })
	return verdicts.AddTo(to)
}
