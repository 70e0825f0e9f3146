// Package nightdir names what the commands that write and read a directory of nightly runs must agree on.
package nightdir

import (
	"time"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// Default is the directory unless the user names another.
const Default = "results/nights"

// The files of the directory.
const (
	HistoryFile  = "history.jsonl"
	NightFile    = "nightly.json"
	PageFile     = "nightly.html"
	VerdictsFile = "verdicts.json"
	RunsDir      = "runs" // has the runs that failed or had no verdict
)

// NameLayout formats the start of a nightly run, in UTC, as its name.
const NameLayout = time.DateTime + ".000"

// ReadNight returns the last nightly run of a directory.
func ReadNight(dir string) (nights.Night, error) {
	var stored nights.StoredNight
	err := store.Folder{Dir: dir}.ReadJSON(NightFile, &stored)
	return stored.Migrate(), err
}
