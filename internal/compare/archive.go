package compare

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"

	"github.com/klauspost/compress/zstd"

	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
)

// recordFiles are the files of a run that a comparison is built from.
var recordFiles = []string{store.RunFile, store.ResultsFile, store.HistoryFile, store.HistoryFile + ".zst", store.FaultsFile, store.EventsFile}

// maxUnpacked limits what is read from an archive, in bytes, because it may come from anywhere.
const maxUnpacked = 1 << 30

// gatherRun reads the run in a directory, or else in the archive of that directory.
func gatherRun(dir string) (figure.Input, error) {
	archive := dir + store.ArchiveSuffix
	if _, err := os.Stat(dir); err == nil || !isFile(archive) {
		return gatherStored(store.Folder{Dir: dir})
	}

	unpacked, err := os.MkdirTemp("", "capsize-run-")
	if err != nil {
		return figure.Input{}, err
	}
	defer func() { _ = os.RemoveAll(unpacked) }()
	if err := unpackRecord(archive, store.Folder{Dir: unpacked}); err != nil {
		return figure.Input{}, fmt.Errorf("cannot unpack %s: %w", archive, err)
	}

	in, err := gatherStored(store.Folder{Dir: unpacked})
	if err != nil {
		return in, fmt.Errorf("%s is incomplete: %w", archive, err)
	}
	in.Folder = archive
	return in, nil
}

func isFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular()
}

// unpackRecord copies the recordFiles from an archive that contains the directory of one run.
func unpackRecord(archive string, to store.Folder) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	decompressed, err := zstd.NewReader(file)
	if err != nil {
		return err
	}
	defer decompressed.Close()

	entries := tar.NewReader(io.LimitReader(decompressed, maxUnpacked))
	for {
		entry, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}

		name := path.Base(entry.Name)
		if isAtTop := path.Dir(path.Dir(entry.Name)) == "."; !isAtTop || !slices.Contains(recordFiles, name) {
			continue
		}
		copyEntry := func(w io.Writer) error { _, err := io.Copy(w, entries); return err }
		if err := store.Replace(to.Path(name), copyEntry); err != nil {
			return err
		}
	}
}
