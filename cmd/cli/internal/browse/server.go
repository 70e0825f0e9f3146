// Package browse serves a directory of results to a browser: an index of its runs, nightly runs and comparisons, the trends of its
// nightly tests, and its files.
//
// It never writes. The directory may come from anywhere, so no link or recorded path leads out of it, and its pages run in a sandbox.
package browse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/report/layout"
)

// Reader interprets stored runs. Its methods are called concurrently, and only for directories whose files are all inside the results.
type Reader interface {
	// Describe returns the entry of a run, without its kind and link. The entry of an unreadable run has the error as its text.
	Describe(context.Context, store.Folder) Entry
	RunPage(context.Context, io.Writer, store.Folder) error
	ComparisonPage(io.Writer, *comparefile.File) error
}

// Results is the handler for one directory.
type Results struct {
	root   *os.Root
	reader Reader

	mu    sync.Mutex
	items map[string]*item // by their slash-separated path in root
}

// Open returns the handler for a directory. The caller must close it.
func Open(dir string, reader Reader) (*Results, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	return &Results{root: root, reader: reader}, nil
}

// Close releases the directory.
func (s *Results) Close() error { return s.root.Close() }

// filesPrefix precedes the path of a file in its URL.
const filesPrefix = "/files/"

// The content security policies. Without its origin, the script of a stored page can read no other file.
const (
	indexPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'self'; frame-ancestors 'none'"
	filePolicy  = "sandbox allow-scripts allow-modals; default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; " +
		"img-src 'self' data:; frame-ancestors 'none'"
)

func (s *Results) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("Content-Security-Policy", indexPolicy)

	switch name, isFile := strings.CutPrefix(r.URL.Path, filesPrefix); {
	case !isLoopback(r.Host): // a web site can point its own name at 127.0.0.1
		http.Error(w, "capsize serves only the host names localhost and 127.0.0.1", http.StatusForbidden)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "capsize changes nothing", http.StatusMethodNotAllowed)
	case r.URL.Path == "/":
		respond(w, func(page io.Writer) error { return s.writeIndex(r.Context(), page, r.URL.Query()) })
	case r.URL.Path == "/trends":
		respond(w, func(page io.Writer) error { return s.writeTrends(r.Context(), page, r.URL.Query()) })
	case isFile && isVisible(name):
		w.Header().Set("Content-Security-Policy", filePolicy)
		s.serveFile(w, r, path.Clean(name))
	default:
		http.NotFound(w, r)
	}
}

func isLoopback(hostPort string) bool {
	host, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		host = hostPort
	}
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}

// isVisible reports whether no part of a path is hidden, as .git is, or leads upwards.
func isVisible(name string) bool {
	return !strings.Contains("/"+name, "/.") && !strings.HasPrefix(name, "/") && !strings.Contains(name, `\`)
}

// respond sends a page, or the error of rendering it.
func respond(w http.ResponseWriter, render func(io.Writer) error) {
	var page bytes.Buffer
	switch err := render(&page); {
	case errors.Is(err, fs.ErrNotExist):
		http.Error(w, "there is no such page: "+err.Error(), http.StatusNotFound)
	case err != nil:
		http.Error(w, "cannot build this page: "+err.Error(), http.StatusInternalServerError)
	default:
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = page.WriteTo(w) // the browser has gone away
	}
}

// addedLinks are those that a stored page lacks, because they work only on this server.
var addedLinks = strings.NewReplacer(
	"<main>", `<main><nav><a href="/">All results</a></nav>`,
	"nodes/ in the run directory.</p>", `<a href="nodes/">nodes/</a> in the run directory.</p>`,
)

// respondWithLink is respond for a page that is also stored as a file.
func respondWithLink(w http.ResponseWriter, render func(io.Writer) error) {
	respond(w, func(linked io.Writer) error {
		var page strings.Builder
		if err := render(&page); err != nil {
			return err
		}
		_, err := addedLinks.WriteString(linked, page.String())
		return err
	})
}

// writeListing lists the files of a directory that can be served.
func (s *Results) writeListing(w io.Writer, dir string) error {
	entries, err := fs.ReadDir(s.root.FS(), dir)
	if err != nil {
		return err
	}
	var files []layout.Fact
	for _, entry := range entries {
		if isVisible(entry.Name()) {
			files = append(files, layout.Fact{Text: entry.Name(), Link: linkTo(path.Join(dir, entry.Name()))})
		}
	}
	return pages().ExecuteTemplate(w, "files", map[string]any{"Dir": s.root.Name(), "Path": dir, "Files": files})
}

// textFiles are the extensions of the files that a browser would otherwise download.
var textFiles = []string{".jsonl", ".log", ".md", ".yaml", ".txt"}

func (s *Results) serveFile(w http.ResponseWriter, r *http.Request, name string) {
	dir, base := path.Dir(name), path.Base(name)
	night := r.URL.Query().Get("night")
	comparison := strings.TrimSuffix(name, ".html") + ".json"
	info, err := s.root.Stat(name)

	switch isMissing := errors.Is(err, fs.ErrNotExist); {
	case base == nightdir.PageFile && (isMissing || night != ""):
		respondWithLink(w, func(page io.Writer) error { return s.writeNight(page, dir, night) })
	case isMissing && base == store.ReportFile:
		respondWithLink(w, func(page io.Writer) error { return s.writeRun(r.Context(), page, dir) })
	case isMissing && comparefile.IsName(comparison):
		respondWithLink(w, func(page io.Writer) error { return s.writeComparison(page, comparison) })
	case err != nil || !info.IsDir() && !info.Mode().IsRegular():
		http.NotFound(w, r)
	case info.IsDir():
		respond(w, func(page io.Writer) error { return s.writeListing(page, name) })
	case path.Ext(name) == ".html":
		respondWithLink(w, func(page io.Writer) error {
			stored, err := s.root.ReadFile(name)
			_, _ = page.Write(stored) // it is a buffer
			return err
		})
	default:
		if slices.Contains(textFiles, path.Ext(name)) {
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		}
		http.ServeFileFS(w, r, s.root.FS(), name)
	}
}

// pathOf returns the path for the packages that read files by themselves. The caller must have checked it with [Results.confine].
func (s *Results) pathOf(name string) string {
	return filepath.Join(s.root.Name(), filepath.FromSlash(name))
}

// confine returns an error unless a directory and the files in it are inside the results, and are not pipes or devices.
func (s *Results) confine(dir string) error {
	entries, err := fs.ReadDir(s.root.FS(), dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.IsDir() || entry.Type().IsRegular() {
			continue
		}
		if err := s.confineFile(path.Join(dir, entry.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (s *Results) confineFile(name string) error {
	info, err := s.root.Stat(name)
	if err == nil && !info.IsDir() && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", name)
	}
	return err
}

func (s *Results) writeRun(ctx context.Context, w io.Writer, dir string) error {
	if err := errors.Join(s.confineFile(path.Join(dir, store.RunFile)), s.confine(dir)); err != nil {
		return err
	}
	return s.reader.RunPage(ctx, w, store.Folder{Dir: s.pathOf(dir)})
}

func (s *Results) readComparison(name string) (*comparefile.File, error) {
	if err := s.confineFile(name); err != nil {
		return nil, err
	}
	return comparefile.Read(s.pathOf(name))
}

func (s *Results) writeComparison(w io.Writer, name string) error {
	file, err := s.readComparison(name)
	if err != nil {
		return err
	}
	for _, dir := range runsOf(file, name) {
		for _, err := range []error{s.confine(dir), s.confineFile(dir + store.ArchiveSuffix)} {
			if err != nil && !errors.Is(err, fs.ErrNotExist) { // the reader explains a missing run
				return err
			}
		}
	}
	return s.reader.ComparisonPage(w, file)
}

// runsOf returns the directories of the runs of a comparison that was read from a path.
func runsOf(file *comparefile.File, name string) (dirs []string) {
	for _, row := range file.Rows {
		for _, run := range row.Runs {
			if run.Dir != "" {
				dirs = append(dirs, path.Join(path.Dir(name), run.Dir))
			}
		}
	}
	return dirs
}
