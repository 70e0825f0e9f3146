package records

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// zipPrefix begins the names of the folders where runs are unpacked.
const zipPrefix = "capsize-zip-"

// IsPacked reports whether ref names a run that has no directory: one in a zip file, or on a git branch.
func IsPacked(ref string) bool { return strings.HasSuffix(ref, ".zip") || isPublished(ref) }

// FolderOf returns the folder of a run, as [resolveRun] finds it. A packed run is unpacked until this command
// ends.
func (l *Library) FolderOf(out, ref string) (store.Folder, error) {
	if !IsPacked(ref) {
		folder, err := resolveRun(out, ref)
		switch {
		case errors.Is(err, store.ErrNoRun) && IsDirectory(ref):
			return folder, console.Suggest(advice.Refuse("%s is not a run directory", ref), cmdline.New("ls").With("out", ref))
		case errors.Is(err, store.ErrNoRun):
			return folder, advice.Refuse("%s is neither a file nor a run", ref).Because(err)
		case err != nil:
			return folder, advice.Refuse("%s: %v", ref, err)
		}
		return folder, nil
	}

	dir, err := subprocess.TempDir(zipPrefix)
	if err != nil {
		return store.Folder{}, fmt.Errorf("cannot create a temporary directory to extract %s: %w", ref, err)
	}
	folder, err := unpack(ref, dir)
	if err != nil {
		_ = os.RemoveAll(dir)
		return folder, err
	}
	if l.unpacked == nil {
		l.unpacked = map[string]string{}
	}
	l.unpacked[folder.Dir] = ref
	return folder, nil
}

func unpack(ref, dir string) (store.Folder, error) {
	if isPublished(ref) {
		return unpackPublished(ref, dir)
	}
	if _, err := os.Stat(ref); err != nil {
		return store.Folder{}, advice.Refuse("%v", err)
	}
	folder, err := store.Unpack(ref, dir)
	if err != nil {
		return folder, advice.Refuse("%v", err).Tryf("use a zip file created by %s", cmdline.New("export", "RUN").With("to", "zip"))
	}
	return folder, nil
}

// IsDirectory reports whether a path names a directory.
func IsDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// IsUnpacked reports whether a run's directory is temporary.
func (l *Library) IsUnpacked(folder store.Folder) bool { return l.unpacked[folder.Dir] != "" }

// Close removes the runs that were unpacked.
func (l *Library) Close() {
	for dir := range l.unpacked {
		_ = os.RemoveAll(filepath.Dir(dir))
	}
}

// Gather returns the input for the reports. A packed run keeps the name that the user gave.
func (l *Library) Gather(res harness.Results) (figure.Input, error) {
	in, err := runreport.Gather(res)
	for _, flag := range l.checkFlags {
		in.CheckFlags += " " + flag.String()
	}
	if ref, ok := l.unpacked[in.Folder]; ok {
		referTo(&in, ref)
	}
	return in, err
}

// referTo makes the commands of a report use the name of a packed run.
func referTo(in *figure.Input, ref string, reproFlags ...cmdline.Flag) {
	in.Folder = ref
	in.Results.Repro = cmdline.New("repro", ref).Allowing(in.Info.NeedsTrust()).Add(reproFlags...).String()
}

// runOf returns the folder of the run that ref names, and none if ref is the name of another file than its history.
func (l *Library) runOf(out, ref string) (store.Folder, error) {
	if info, err := os.Stat(ref); err != nil || !info.Mode().IsRegular() || IsPacked(ref) {
		return l.FolderOf(out, ref)
	}
	folder := store.Folder{Dir: filepath.Dir(ref)}
	if _, err := os.Stat(folder.Path(store.RunFile)); err != nil || filepath.Base(ref) != store.HistoryFile {
		return store.Folder{}, nil
	}
	return folder, nil
}
