package compose

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/compose-spec/compose-go/v2/template"

	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

// Snapshot has the Compose files and the env files of projects, as they were when it first read them. A project that it loads again
// therefore has the same text, even if the files have been edited. Mounted files and build contexts are not part of it.
//
// The zero value is empty. A Snapshot is safe for concurrent use.
type Snapshot struct {
	mutex    sync.Mutex
	contents map[sourceFile]content
	parses   map[parseKey]*parseResult
}

// Equal returns true, so that go-cmp compares two plans by their keys alone.
func (*Snapshot) Equal(*Snapshot) bool { return true }

// Add records the text of a Compose file that the caller has read with [yamlfile.Read], unless the snapshot already has that file.
func (s *Snapshot) Add(name string, text []byte) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.remember(composeFile(name), func() content { return content{text: text} })
}

// Forget removes the project's files from the snapshot that it came from, so that the next load reads them from the disk.
func (l *Loaded) Forget() {
	s := l.source.snapshot
	s.mutex.Lock()
	defer s.mutex.Unlock()
	isOwn := func(file sourceFile) bool {
		_, isUsed := l.source.used[file]
		return isUsed
	}
	maps.DeleteFunc(s.contents, func(file sourceFile, _ content) bool { return isOwn(file) })
	maps.DeleteFunc(s.parses, func(_ parseKey, result *parseResult) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(result.source.used)), isOwn)
	})
}

// remember returns the content of a file, and calls read only if the snapshot does not have it yet.
func (s *Snapshot) remember(file sourceFile, read func() content) content {
	if known, isKnown := s.contents[file]; isKnown {
		return known
	}
	if s.contents == nil {
		s.contents = map[sourceFile]content{}
	}
	s.contents[file] = read()
	return s.contents[file]
}

// sourceFile is a file whose text, or whose absence, decides what a project is.
type sourceFile struct {
	path  string // absolute
	isEnv bool   // it need not be UTF-8
}

func composeFile(name string) sourceFile { return sourceFile{path: absolute(name)} }

func envFile(name string) sourceFile { return sourceFile{path: absolute(name), isEnv: true} }

func absolute(name string) string {
	if path, err := filepath.Abs(name); err == nil {
		return path
	}
	return name // without a working directory, reading it fails too
}

// content is the outcome of reading a file.
type content struct {
	text     []byte
	err      error
	isAbsent bool // then err is set too
}

// read reads the file from the disk.
func (f sourceFile) read() (c content) {
	if f.isEnv {
		c.text, c.err = envfile.Read(f.path)
	} else {
		c.text, c.err = yamlfile.Read("the Compose file", relativePath(f.path))
	}
	if c.err != nil {
		_, err := os.Stat(f.path)
		c.isAbsent = errors.Is(err, fs.ErrNotExist)
	}
	return c
}

func (c content) equals(other content) bool {
	return bytes.Equal(c.text, other.text) && (c.err == nil) == (other.err == nil)
}

// reader takes the files of one project from a snapshot, whose mutex must be held, and notes which files those are, what they
// expand to, and which secrets they use.
type reader struct {
	snapshot *Snapshot
	repo     repository
	used     map[sourceFile]content
	budget   budget
	secrets  secretSet
	// skippedHooks is the result of [removeUnsafeHooks].
	skippedHooks KeyUsers
	substituted  substitutions
}

func newReader(snapshot *Snapshot, repo repository) *reader {
	return &reader{snapshot: snapshot, repo: repo, used: map[sourceFile]content{}, secrets: secretSet{}}
}

func (r *reader) read(file sourceFile) content {
	r.used[file] = r.snapshot.remember(file, file.read)
	return r.used[file]
}

// watched returns the lookup for the variables in a text of a file. Every substitution goes through it, so none escapes the limits or
// redaction.
func (r *reader) watched(file, text string, lookup template.Mapping) template.Mapping {
	return r.secrets.noting(text, r.budget.metered(file, lookup))
}
