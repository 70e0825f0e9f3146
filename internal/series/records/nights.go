package records

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
)

// nightsOf returns the directory of the nightly runs that belong to a directory of runs: the default one for the default one, or the
// directory itself if it is such a directory. Otherwise it returns "".
func nightsOf(out string) string {
	if filepath.Clean(out) == filepath.Clean(store.DefaultOut) {
		return nightdir.Default
	}
	if _, err := os.Stat(filepath.Join(out, nightdir.NightFile)); err == nil {
		return out
	}
	return ""
}

// ListRuns is [store.List] with the runs that nightly runs have kept.
func ListRuns(out string) ([]store.Folder, error) {
	runs, err := store.List(out)
	if err != nil || nightsOf(out) == "" {
		return runs, err
	}
	kept, err := store.List(filepath.Join(nightsOf(out), nightdir.RunsDir))
	runs = append(runs, kept...)
	slices.SortStableFunc(runs, func(a, b store.Folder) int { return strings.Compare(a.ID(), b.ID()) })
	return runs, err
}

// resolveRun is [store.Resolve] with the runs that nightly runs have kept. Only failures are sure to be among those, so they do not count
// for store.Latest.
func resolveRun(out, ref string) (store.Folder, error) {
	folder, err := store.Resolve(out, ref)
	dir := nightsOf(out)
	switch {
	case dir == "" || ref == store.Latest || err != nil && !errors.Is(err, store.ErrNoRun):
	case ref == store.LatestFailed:
		if failed, found := lastFailureIn(dir); found && (err != nil || isLater(failed, folder)) {
			return failed, nil
		}
	case err != nil:
		if kept, notKept := store.Resolve(filepath.Join(dir, nightdir.RunsDir), ref); notKept == nil {
			return kept, nil
		}
	}
	return folder, err
}

// lastFailureIn returns the last failed run that a nightly directory still has.
func lastFailureIn(dir string) (_ store.Folder, found bool) {
	history, _ := nights.Read(filepath.Join(dir, nightdir.HistoryFile)) // without it, the other runs can still be named
	for _, r := range slices.Backward(history) {
		if !r.Failed() || !filepath.IsLocal(r.Folder) {
			continue
		}
		folder := store.Folder{Dir: filepath.Join(dir, r.Folder)}
		if _, err := os.Stat(folder.Path(store.RunFile)); err == nil {
			return folder, true
		}
	}
	return store.Folder{}, false
}

// isLater reports whether one run is later than another. Their names decide, unless they began in the same second.
func isLater(a, b store.Folder) bool {
	startA, _ := store.Started(a.ID())
	startB, _ := store.Started(b.ID())
	if !startA.Equal(startB) {
		return startA.After(startB)
	}
	infoA, errA := os.Stat(a.Path(store.RunFile))
	infoB, errB := os.Stat(b.Path(store.RunFile))
	return errA == nil && errB == nil && infoA.ModTime().After(infoB.ModTime())
}
