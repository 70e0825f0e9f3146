package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/envfile"
	"github.com/capsize-dev/capsize/internal/shell"
)

// The limits for what is copied into a plan. Anything larger is source code or data, not configuration.
const (
	maxFileSize       = 128 << 10
	maxDirectoryFiles = 10
)

// volume translates one mount. Bind-mounted files are copied into the plan.
func (s *service) volume(item *yaml.Node) {
	var source, target string
	if long := s.project.mappings.of(item); long != nil {
		target = s.literal("volumes", long.get("target"))
		if text(long.get("type")) == "bind" {
			source = s.literal("volumes", long.get("source"))
		}
	} else {
		first, rest, hasSource := strings.Cut(s.literal("volumes", item), ":")
		target, _, _ = strings.Cut(rest, ":")
		if !hasSource {
			target = first
		} else if strings.IndexAny(first, "./~") == 0 { // anything else names a volume
			source = first
		}
	}

	switch {
	case target == "", source == "" && path.Clean(target) == "/data":
	case source == "":
		s.role.note("volumes: %s starts empty and survives kill, but unplug and fill affect only /data", target)
	default:
		if err := s.bind(source, target); err != nil {
			s.role.note("volumes: %s was not copied to %s, because %v", source, target, err)
		}
	}
}

// config translates one item of the key configs or secrets.
func (s *service) config(key string, item *yaml.Node) {
	long := s.project.mappings.of(item)
	name := cmp.Or(text(item), text(long.get("source")))
	target := cmp.Or(s.literal(key, long.get("target")), name)
	if !path.IsAbs(target) {
		target = path.Join(map[string]string{"configs": "/", "secrets": "/run/secrets"}[key], target)
	}

	mappings := s.project.mappings
	defined := mappings.of(mappings.of(mappings.of(s.project.root).get(key)).get(name))
	file := s.literal(key, defined.get("file"))
	var err error
	switch variable := text(defined.get("environment")); {
	case envfile.IsName(variable):
		s.addFile(target, s.project.placeholder(variable))
	case file != "" && key == "secrets":
		s.addFile(target, s.project.secretFile(file))
	case file != "":
		err = s.bind(file, target)
	case key == "configs" && defined.get("content") != nil:
		s.addFile(target, s.project.expand(text(defined.get("content"))))
	default:
		err = errors.New("its content is not defined in this file")
	}
	if err != nil {
		s.role.note("%s: %s was not copied to %s, because %v", key, name, target, err)
	}
}

func (s *service) addFile(target, content string) {
	if !path.IsAbs(target) || strings.ContainsAny(target, "={") {
		s.role.note("files: %q cannot be the path of a file", target)
		return
	}
	s.role.Plan.Files = addPair(s.role.Plan.Files, path.Clean(target), content)
}

// bind copies a file, or all files of a small directory. It copies nothing if it returns an error.
func (s *service) bind(source, target string) error {
	names, err := s.project.list(source)
	if err != nil {
		return err
	}

	contents := make([]string, len(names))
	modes := make([]fs.FileMode, len(names))
	for i, name := range names {
		if contents[i], modes[i], err = s.project.read(filepath.Join(source, name)); err != nil {
			return err
		}
	}

	for i, name := range names {
		file, onNode := filepath.Join(source, name), path.Join(target, name)
		if modes[i]&0o100 != 0 && strings.HasPrefix(contents[i], "#!") {
			s.role.note("files: %s is not executable on the node; run it through its interpreter", onNode)
		}
		if looksSecret(file, contents[i], modes[i]) {
			contents[i] = s.project.secretFile(file)
			s.role.note("files: %s may contain a secret, so its content comes from %s", file, contents[i])
		}
		s.addFile(onNode, contents[i])
	}
	return nil
}

var (
	secretName = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?i)\.(env|key|pem|npmrc|netrc|pgpass)\b|secret|passw|credential|token|\bid_`)
	})
	secretContent = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`(?im)PRIVATE KEY|^[^#\n]*((passw(or)?d|requirepass|masterauth|secret|token|(api|access|secret)[_-]?key|identified by)` +
			`["']?[ \t=:>]+[^\s$]|://[^\s/:@]*:[^\s/@]+@)`)
	})
)

// looksSecret reports whether a file may contain a credential. A false positive only costs the user an environment variable.
func looksSecret(name, content string, mode fs.FileMode) bool {
	isPrivate := mode&0o044 == 0
	return isPrivate || secretName().MatchString(name) || secretContent().MatchString(content)
}

// secretFile returns a placeholder for the content of a file, which it does not read.
func (p *project) secretFile(file string) string {
	name := "FILE_" + strings.Trim(strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' || '0' <= r && r <= '9' {
			return r
		}
		return '_'
	}, strings.ToUpper(filepath.Clean(file))), "_")
	p.setup(fmt.Sprintf(`export %s="$(cat %s)"`, name, shell.Path(p.resolvePath(file))))
	return "{env:" + name + "}"
}

// resolvePath returns a path of the Compose file as seen from the current directory.
func (p *project) resolvePath(file string) string {
	if filepath.IsAbs(file) {
		return file
	}
	return filepath.Join(p.dir, file)
}

var errOutside = errors.New("it is outside of the project")

// open returns the project's directory, and the name of a file in it. That directory is the current one if the Compose file is below
// it. Nothing outside of it is read, because a Compose file may come from anyone.
func (p *project) open(file string) (*os.Root, string, error) {
	top, name := p.dir, filepath.Clean(file)
	if filepath.IsLocal(p.dir) {
		top, name = ".", p.resolvePath(file)
	}
	if !filepath.IsLocal(name) || strings.HasPrefix(file, "~") {
		return nil, "", errOutside
	}
	root, err := os.OpenRoot(top)
	return root, name, err
}

// list returns the files below a directory, relative to it. For a file, it returns ".".
func (p *project) list(source string) ([]string, error) {
	root, top, err := p.open(source)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()

	var names []string
	err = fs.WalkDir(root.FS(), filepath.ToSlash(top), func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return plainError(err)
		}
		if len(names) == maxDirectoryFiles {
			return fmt.Errorf("it has more than %d files; add them to the image", maxDirectoryFiles)
		}
		name, err := filepath.Rel(top, file)
		names = append(names, filepath.ToSlash(name))
		return err
	})
	return names, err
}

// read returns the content of a small text file of the project.
func (p *project) read(file string) (string, fs.FileMode, error) {
	root, name, err := p.open(file)
	if err != nil {
		return "", 0, err
	}
	defer func() { _ = root.Close() }()

	info, err := root.Stat(name)
	if err != nil {
		return "", 0, plainError(err)
	}
	if !info.Mode().IsRegular() { // opening a pipe would block
		return "", 0, fmt.Errorf("%s is not a regular file", info.Name())
	}
	opened, err := root.Open(name)
	if err != nil {
		return "", 0, plainError(err)
	}
	defer func() { _ = opened.Close() }()

	content, err := io.ReadAll(io.LimitReader(opened, maxFileSize+1))
	switch {
	case err != nil:
		return "", 0, plainError(err)
	case len(content) > maxFileSize:
		return "", 0, fmt.Errorf("%s is larger than %d kB; add it to the image", info.Name(), maxFileSize>>10)
	case !utf8.Valid(content) || strings.ContainsRune(string(content), 0):
		return "", 0, fmt.Errorf("%s is not a text file; add it to the image", info.Name())
	}
	return string(content), info.Mode(), nil
}

// plainError returns an error of the file system as a clause that can follow "because".
func plainError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return errors.New("it does not exist")
	}
	return fmt.Errorf("it cannot be read (%w)", cmp.Or(errors.Unwrap(err), err))
}
