package store

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// packed are the files of a run that a zip has, as patterns of [path.Match].
var packed = []string{
	RunFile, HistoryFile, FaultsFile, EventsFile, ResultsFile, ReproFile, ReportFile, "report.md", "junit.xml", WhyFile,
	WireFile, NodesDir + "/*/" + SetupFile, NodesDir + "/*/*.log", NodesDir + "/*/*.log" + nodelog.TimesSuffix,
}

func isPacked(name string) bool {
	return slices.ContainsFunc(packed, func(pattern string) bool {
		ok, _ := path.Match(pattern, name) // the patterns are correct
		return ok
	})
}

// The largest run that is unpacked.
const (
	maxUnpacked = 4 << 30
	maxFiles    = 10_000
)

// Pack writes the run as a zip that has one folder, named like the run.
func (f Folder) Pack(w io.Writer) error {
	root, err := os.OpenRoot(f.Dir)
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	out := zip.NewWriter(w)
	err = fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || !isPacked(name) {
			return err
		}
		return add(out, root, f.ID()+"/"+name, name)
	})
	return errors.Join(err, out.Close())
}

func add(out *zip.Writer, root *os.Root, as, name string) error {
	file, err := root.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	entry, err := out.Create(as)
	if err != nil {
		return err
	}
	_, err = io.Copy(entry, file)
	return err
}

// Unpack unpacks a zip of [Folder.Pack] below dir and returns the folder of the run. The zip may come from anywhere: one
// that holds anything else is refused, and nothing is written outside of dir.
func Unpack(file, dir string) (Folder, error) {
	in, err := zip.OpenReader(file)
	if err != nil {
		return Folder{}, fmt.Errorf("%s: %w", file, err)
	}
	defer func() { _ = in.Close() }()
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Folder{}, err
	}
	defer func() { _ = root.Close() }()
	if len(in.File) > maxFiles {
		return Folder{}, fmt.Errorf("%s is not a run archive: it contains %d files, but the limit is %d", file, len(in.File), maxFiles)
	}
	run, left := "", int64(maxUnpacked)
	for _, entry := range in.File {
		id, name, _ := strings.Cut(entry.Name, "/")
		if run == "" {
			run = id
		}
		if !fs.ValidPath(entry.Name) || id != run || strings.ContainsFunc(id, unicode.IsControl) || !isPacked(name) || !entry.Mode().IsRegular() {
			return Folder{}, fmt.Errorf("%s is not a run archive: it contains the unexpected file %.100q", file, entry.Name)
		}
		n, err := unpack(entry, root, left)
		if err != nil {
			return Folder{}, fmt.Errorf("%s: %.100q: %w", file, entry.Name, err)
		}
		left -= n
	}
	found := Folder{path.Join(dir, run)}
	if run == "" || !isRun(found.Dir) {
		return Folder{}, fmt.Errorf("%s is not a run archive: it does not contain %s", file, RunFile)
	}
	return found, nil
}

// unpack writes one file of at most so many bytes, and returns its size.
func unpack(entry *zip.File, root *os.Root, most int64) (int64, error) {
	if err := root.MkdirAll(path.Dir(entry.Name), 0o755); err != nil {
		return 0, err
	}
	content, err := entry.Open()
	if err != nil {
		return 0, err
	}
	defer func() { _ = content.Close() }()
	file, err := root.OpenFile(entry.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return 0, err
	}
	n, err := io.Copy(file, io.LimitReader(content, most+1))
	if n > most {
		err = fmt.Errorf("the extracted run would exceed the limit of %d GB", maxUnpacked>>30)
	}
	return n, errors.Join(err, file.Close())
}
