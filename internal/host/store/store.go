// Package store manages run directories. Each run has a separate directory. The symbolic link latest points to the most
// recent run, and latest-failed points to the most recent run with a violation.
//
//	results/runs/20261123T123711Z-raft-register-k3f9/
//	    run.json        the run's configuration and status
//	    history.jsonl   the invocation and completion of every operation, written as they happen
//	    faults.jsonl    the planned faults and what happened to each
//	    events.jsonl    other events, such as elections and process starts and exits
//	    results.json    the verdict and the data that the reports are built from
//	    repro.yaml      a plan that repeats the run
//	    report.html     the report, which is also written as report.md and junit.xml
//	    nodes/n1/...    the nodes' logs, and their commands and configuration in setup.txt
//	    wire.jsonl      the requests and responses of the operations that prove a finding
//	    why.json        what the violation needs, if capsize why has found that out
//	    messages.jsonl  the messages between the nodes, if capsize why has recorded them
//	    depends.json    the processor, kernel and files on which the replay of a supervised simulation depends
//	    output.log      the output of a simulation's own process
//
// The verdict depends only on run.json, history.jsonl, faults.jsonl and events.jsonl. The history may be compressed as history.jsonl.zst.
//
// There is no separate index of runs, so run directories can be moved, copied and deleted freely.
package store

import (
	"crypto/rand"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// The files in the folder of a run.
const (
	RunFile     = "run.json"
	HistoryFile = "history.jsonl"
	FaultsFile  = "faults.jsonl"
	EventsFile  = "events.jsonl"
	ResultsFile = "results.json"
	ReproFile   = "repro.yaml" // the plan that repeats the run
	ReportFile  = "report.html"
	NodesDir    = "nodes"
	SetupFile   = "setup.txt" // in the directory of a node
	WireFile    = "wire.jsonl"

	// capsize why adds these.
	WhyFile      = "why.json"
	MessagesFile = "messages.jsonl"
)

// ArchiveSuffix follows the name of a run's directory in the name of a compressed tar archive of it. A stored comparison reads such an
// archive if the directory is missing.
const ArchiveSuffix = ".tar.zst"

// The links to the last runs. [Resolve] accepts them as names of runs.
const (
	Latest       = "latest"
	LatestFailed = "latest-failed"
)

// DefaultOut is the default folder for runs.
const DefaultOut = "results/runs"

// Folder is the folder of a run.
type Folder struct{ Dir string }

// ID returns the name of the folder, which identifies the run.
func (f Folder) ID() string { return filepath.Base(f.Dir) }

// Path returns the path of a file in the folder.
func (f Folder) Path(elem ...string) string {
	return filepath.Join(append([]string{f.Dir}, elem...)...)
}

// Create creates the folder of a new run under out. Its name consists of the time, the parts and a random id.
func Create(out string, now time.Time, parts ...string) (Folder, error) {
	if err := CreateOutDir(out); err != nil {
		return Folder{}, fmt.Errorf("cannot create the output directory: %w (choose another directory with --out)", err)
	}
	name := now.UTC().Format(timeFormat)
	for _, part := range parts {
		name += "-" + fileName(part)
	}
	for range 100 {
		dir := filepath.Join(out, name+"-"+shortID())
		switch err := os.Mkdir(dir, 0o755); {
		case err == nil:
			return Folder{dir}, nil
		case !errors.Is(err, os.ErrExist):
			return Folder{}, fmt.Errorf("cannot create the run directory: %w", err)
		}
	}
	return Folder{}, fmt.Errorf("cannot create the run directory: tried 100 random names of the form %s-*, and all were taken",
		filepath.Join(out, name))
}

// timeFormat is how the name of a run's folder begins.
const timeFormat = "20060102T150405Z"

// Started returns when a run started, to the second, from its ID.
func Started(id string) (time.Time, error) {
	text, _, _ := strings.Cut(id, "-")
	return time.Parse(timeFormat, text)
}

// maxNamePart keeps the name of a run's folder within the limits of file systems, however many options its target has.
const maxNamePart = 80

// fileName replaces the characters that some file systems do not accept, and those that could lead out of the folder.
func fileName(part string) string {
	part = part[:min(len(part), maxNamePart)]
	if strings.Trim(part, ".") == "" {
		return "-"
	}
	return strings.Map(func(r rune) rune {
		switch {
		case r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z', r >= '0' && r <= '9', r == '_', r == '.':
			return r
		}
		return '-'
	}, part)
}

// shortID returns four random characters that are easy to type.
func shortID() string {
	var raw [3]byte
	_, _ = rand.Read(raw[:]) // crypto/rand.Read never fails: it ends the program instead
	return strings.ToLower(base32.StdEncoding.EncodeToString(raw[:])[:4])
}

// WriteJSON writes a value as JSON, in the same way as WriteFile.
func (f Folder) WriteJSON(name string, v any) error {
	data, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("encode %s: %w", name, err)
	}
	return f.WriteFile(name, append(data, '\n'))
}

// WriteFile writes a file in the folder, as [Replace] does.
func (f Folder) WriteFile(name string, data []byte) error {
	err := Replace(f.Path(name), func(w io.Writer) error { _, err := w.Write(data); return err })
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", name, err)
	}
	return nil
}

// Replace writes a file. An old one is replaced in one step, so a reader never sees half of the new one, and after an
// error it is as it was.
func Replace(path string, write func(io.Writer) error) error {
	temp, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-*")
	if err != nil {
		return err
	}
	err = write(temp)
	err = errors.Join(err, temp.Chmod(0o644), temp.Close())
	if err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		_ = os.Remove(temp.Name())
	}
	return err
}

// ReadJSON reads a JSON file in the folder into v.
func (f Folder) ReadJSON(name string, v any) error {
	data, err := os.ReadFile(f.Path(name))
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, v); err != nil {
		return fmt.Errorf("%s: %w", f.Path(name), err)
	}
	return nil
}

// NodeDir creates and returns the folder for the logs of a node.
func (f Folder) NodeDir(node string) (string, error) {
	dir := f.Path(NodesDir, fileName(node))
	return dir, os.MkdirAll(dir, 0o755)
}

// NodeLogs returns the end of each log of a node, at most so many bytes, in the order of their names. The folder may
// come from anywhere: nothing outside of it is read, whatever the node is called and wherever a link leads.
func (f Folder) NodeLogs(node string, most int64) ([]byte, error) {
	transcript, err := f.NodeTranscript(node, most)
	return transcript.Text, err
}

// NodeTranscript is [Folder.NodeLogs] with the times at which the lines arrived.
func (f Folder) NodeTranscript(node string, most int64) (all nodelog.Transcript, err error) {
	root, err := os.OpenRoot(f.Dir)
	if err != nil {
		return all, err
	}
	defer func() { _ = root.Close() }()
	names, err := fs.Glob(root.FS(), path.Join(NodesDir, fileName(node), "*.log"))
	if err != nil {
		return all, err
	}

	for _, name := range names {
		text, offset, err := tail(root, name, most)
		if err != nil {
			return nodelog.Transcript{}, err
		}
		times, _, _ := tail(root, name+nodelog.TimesSuffix, nodelog.Kept) // earlier releases did not record them
		all.Append(nodelog.ParseTimes(times, text, offset))
	}
	return all, nil
}

// tail returns the end of a file with its offset, and nothing of what is no file.
func tail(root *os.Root, name string, most int64) (text []byte, offset int64, err error) {
	if info, err := root.Lstat(name); err != nil || !info.Mode().IsRegular() {
		return nil, 0, err
	}
	file, err := root.Open(name)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = file.Close() }()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, 0, err
	}

	offset = max(size-most, 0)
	text, err = io.ReadAll(io.NewSectionReader(file, offset, most))
	return text, offset, err
}

// Point makes latest point to the folder and, if failed is true, latest-failed too. If the file system does not support
// symbolic links, the text file latest.txt holds the name instead.
func (f Folder) Point(failed bool) error {
	err := f.point(Latest)
	if failed {
		err = errors.Join(err, f.point(LatestFailed))
	}
	return err
}

func (f Folder) point(name string) error {
	link := filepath.Join(filepath.Dir(f.Dir), name)
	temp := link + "." + shortID()
	if err := os.Symlink(f.ID(), temp); err == nil {
		if err = os.Rename(temp, link); err == nil {
			return nil
		}
		_ = os.Remove(temp)
	}
	return os.WriteFile(link+".txt", []byte(f.ID()+"\n"), 0o644)
}

// List returns the runs under out, the oldest first. If out does not exist, there are none.
func List(out string) ([]Folder, error) {
	entries, err := os.ReadDir(out)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var runs []Folder
	for _, e := range entries {
		f := Folder{filepath.Join(out, e.Name())}
		if _, err := os.Stat(f.Path(RunFile)); e.IsDir() && err == nil {
			runs = append(runs, f)
		}
	}
	slices.SortFunc(runs, func(a, b Folder) int { return strings.Compare(a.ID(), b.ID()) })
	return runs, nil
}

// ErrNoRun is wrapped by the error of [Resolve] if no run matches, or more than one.
var ErrNoRun = errors.New("no such run")

// Resolve finds a run by its path, its name, latest, latest-failed, or an unambiguous prefix of its name or of the
// random id at the end of the name.
func Resolve(out, ref string) (Folder, error) {
	if isRun(ref) {
		return real(Folder{ref})
	}
	if f := (Folder{filepath.Join(out, ref)}); ref != "" && isRun(f.Dir) {
		return real(f)
	}
	if ref == Latest || ref == LatestFailed {
		return pointed(out, ref)
	}
	runs, err := List(out)
	if err != nil {
		return Folder{}, err
	}
	var found []Folder
	for _, f := range runs {
		id := f.ID()
		if ref != "" && (strings.HasPrefix(id, ref) || strings.HasPrefix(id[strings.LastIndexByte(id, '-')+1:], ref)) {
			found = append(found, f)
		}
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		list := cmdline.New("ls")
		if out != DefaultOut {
			list = list.With("out", out)
		}
		return Folder{}, fmt.Errorf("%w: %q does not match any of the runs in %s (list them with %s)", ErrNoRun, ref, out, list.Typed())
	}
	return Folder{}, fmt.Errorf("%w: the prefix %q is ambiguous: it matches %d runs, including %s and %s; use a longer prefix",
		ErrNoRun, ref, len(found), found[0].ID(), found[1].ID())
}

func isRun(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, RunFile))
	return err == nil && info.Mode().IsRegular()
}

func pointed(out, name string) (Folder, error) {
	text, err := os.ReadFile(filepath.Join(out, name+".txt"))
	if f := (Folder{filepath.Join(out, strings.TrimSpace(string(text)))}); err == nil && isRun(f.Dir) {
		return f, nil
	}
	return Folder{}, fmt.Errorf("%w: there is no %s run in %s yet", ErrNoRun, name, out)
}

// real follows symbolic links, so that [Folder.ID] returns the name of the run and not latest.
func real(f Folder) (Folder, error) {
	dir, err := filepath.EvalSymlinks(f.Dir)
	if err != nil {
		return Folder{}, err
	}
	return Folder{dir}, nil
}
