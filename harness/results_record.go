package harness

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/judge/facts"
)

// Recorded is a run as it is on disk, which is all that is judged.
type Recorded struct {
	Info    RunInfo
	History history.History
	Events  []Event
}

// ReadInfo reads the run.json in the directory of a run.
func ReadInfo(dir string) (RunInfo, error) {
	rec, err := readInfo(store.Folder{Dir: dir})
	return rec.Info, err
}

// readInfo returns the part of a record that is in run.json.
func readInfo(folder store.Folder) (Recorded, error) {
	var file storedRun
	if err := folder.ReadJSON(store.RunFile, &file); err != nil {
		return Recorded{}, err
	}
	migrate(&file, runMigrations)
	return Recorded{Info: file.RunInfo, Events: file.Notices}, nil
}

// Open reads a run's directory. A run that was killed is read as far as it got. The files that are not there yet are
// taken as empty, but run.json must be there.
func Open(dir string) (Recorded, error) {
	folder := store.Folder{Dir: dir}
	rec, err := readInfo(folder)
	if err != nil {
		return rec, err
	}
	if rec.Info.Schema != record.RunSchema {
		return rec, fmt.Errorf("%s has schema %q, expected %q: the file was written by a different version of capsize",
			folder.Path(store.RunFile), rec.Info.Schema, record.RunSchema)
	}
	if rec.History, err = readHistory(folder.Path(store.HistoryFile)); err != nil {
		return rec, err
	}
	if rec.History.Strikes, err = history.ReadStrikesFile(folder.Path(store.FaultsFile)); err != nil {
		return rec, err
	}
	err = rec.complete(rec.History, folder)
	return rec, err
}

// complete adds the events and a history with its strikes to a record that has only run.json.
func (rec *Recorded) complete(h history.History, folder store.Folder) error {
	rec.History = facts.Annotate(rec.Info, h)
	rec.History.Retention = history.KeepsRecords
	if rec.Info.Retention {
		rec.History.Retention = history.DiscardsRecords
	}
	events, err := history.ReadLines[Event](folder.Path(store.EventsFile))
	for i := range events {
		migrate(&events[i], eventMigrations)
	}
	rec.Events = append(rec.Events, events...)
	if slices.ContainsFunc(events, func(e Event) bool { return e.Kind == ClientFailed }) {
		rec.History.Unclear = "a client failed, so the history may have wrong responses, or outages that the system never had"
	}
	return err
}

// readHistory reads the ops of a run, which may have been archived with zstd. A file without a line is a run without an op, not a
// broken file.
func readHistory(path string) (history.History, error) {
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		path += ".zst"
		info, err = os.Stat(path)
	}
	if errors.Is(err, os.ErrNotExist) || (err == nil && info.Size() == 0) {
		return history.History{}, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return history.History{}, err
	}
	defer func() { _ = file.Close() }()
	return history.ReadJSONL(file, path)
}

// facts returns the run as the judge reads it.
func (rec Recorded) facts() facts.Record {
	return facts.Record{Info: rec.Info, History: rec.History, Events: rec.Events}
}

// WorkloadHistory returns the history for the workload's checker. It leaves out the requests of an [Application], which belong to no
// datatype, unless the run has no other operations.
func (rec Recorded) WorkloadHistory() history.History { return rec.facts().WorkloadHistory() }
