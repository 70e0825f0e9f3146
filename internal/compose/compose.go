package compose

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// Options say which project to load.
type Options struct {
	// Files are merged in order. A single file with one of Compose's default names also gets the override file beside it.
	Files []string
	// Variables override the environment, as NAME=VALUE. One that the files do not use is set in every container.
	Variables []string
	Omit      []string // services that are left out
}

// Loaded is a project, with what the user should know about it.
type Loaded struct {
	*project.Project
	Files []string // as they were merged
	// Ignored has the services of each harmless key, which capsize does not honour.
	Ignored map[string][]string
	// Unhonoured has the services of each key that capsize ignores although it can change how the system behaves. A note names them.
	Unhonoured KeyUsers
	// Substitutions has a line for each kind of thing that the project needs from its host, and that a test does without.
	Substitutions []string
	// LeftOut has the proxies and tools among those.
	LeftOut []string
	// Notes are sentences about other differences from what Compose would start.
	Notes []string
	// Inherited has the variables that the files have taken from the environment: NAME=VALUE for a plain setting, and NAME for a value
	// that may be a secret.
	Inherited []string

	digest Digest
	source *reader
}

// Find returns the file that Compose would use in the current directory, or "".
func Find() string {
	for _, name := range cli.DefaultFileNames {
		if _, err := os.Stat(name); err == nil {
			return name
		}
	}
	return ""
}

// Load returns a project that the caller may change. From then on, this process redacts the project's secrets. All errors wrap
// harness.ErrRefused.
//
// The paths that the project mounts are examined at every call, because a build script may have created them in the meantime.
func (s *Snapshot) Load(o Options) (*Loaded, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()

	if first := composeFile(o.Files[0]); s.remember(first, first.read).err != nil {
		return nil, s.contents[first].err
	}
	repo, err := repositoryOf(o.Files[0])
	if err != nil {
		return nil, advice.Refuse("cannot read the Compose file %s: %v", o.Files[0], errors.Unwrap(err))
	}

	r := newReader(s, repo)
	loaded, err := r.load(o)
	if err != nil { // it may quote a value with a secret in it
		tooMany := r.secrets.learn(new(project.Project), o.Files[0])
		return nil, cmp.Or(r.budget.err, tooMany, secret.New().Error(err))
	}
	if err := r.secrets.learn(loaded.Project, o.Files[0]); err != nil {
		return nil, err
	}
	return loaded, nil
}

func (r *reader) load(o Options) (*Loaded, error) {
	files := r.withOverride(o.Files)
	vars := newVariables(o.Variables, r.repo.projectDir)
	parsed, err := r.resolve(files, o.Omit, vars)
	if err != nil {
		return nil, err
	}
	vars.noteCopied(parsed, func(fewer *variables) (*types.Project, error) {
		return newReader(r.snapshot, r.repo).resolve(files, o.Omit, fewer)
	})

	c := newConverter(parsed, r.repo, files, r.skippedHooks)
	if err := c.convert(); err != nil {
		return nil, invalid(files[0], err)
	}
	c.Substitutions = r.substituted.lines()
	c.LeftOut = r.substituted[leftOutService]
	vars.finish(c.Loaded)
	r.secrets.noteContainers(c.Project, parsed)
	c.digest = r.digest(o.Variables)
	c.source = r
	return c.Loaded, nil
}

// resolve returns a project that is safe to start, with the variables of its services.
func (r *reader) resolve(files, omit []string, variables *variables) (*types.Project, error) {
	shared, err := r.parse(files, variables)
	if err != nil {
		return nil, err
	}

	parsed, err := withoutServices(shared, omit)
	if err != nil {
		return nil, err
	}
	r.substituted = substitutions{}
	parsed = r.substituted.leaveOutServices(parsed, r.repo)
	if err := checkSafety(parsed, r.repo, files); err != nil {
		return nil, err
	}
	r.skippedHooks = removeUnsafeHooks(parsed, r.repo)
	if err := addPreStartJobs(parsed); err != nil {
		return nil, invalid(files[0], err)
	}
	r.substituted.replaceMounts(parsed, r.repo)
	if err := r.resolveEnvironments(parsed); err != nil {
		return nil, invalid(files[0], err)
	}
	return parsed, nil
}

func (r *reader) withOverride(files []string) []string {
	if len(files) > 1 || !slices.Contains(cli.DefaultFileNames, filepath.Base(files[0])) {
		return files
	}
	for _, name := range cli.DefaultOverrideFileNames {
		override := filepath.Join(filepath.Dir(files[0]), name)
		if !r.read(composeFile(override)).isAbsent {
			return []string{files[0], override}
		}
	}
	return files
}

func invalid(file string, err error) error {
	if errors.Is(err, harness.ErrRefused) {
		return err
	}
	text := strings.Replace(err.Error(), " false schema", " is not a key of the Compose specification", 1)
	if here, err := os.Getwd(); err == nil {
		text = strings.ReplaceAll(text, here+string(filepath.Separator), "")
	}
	text = strings.TrimPrefix(text, "failed to parse "+file+": ")
	return advice.Refuse("cannot load the Compose file %s: %s", file, strings.TrimSpace(text))
}

// withoutServices returns a deep copy.
func withoutServices(parsed *types.Project, omit []string) (*types.Project, error) {
	known := slices.Concat(parsed.ServiceNames(), parsed.DisabledServiceNames())
	for _, name := range omit {
		if !slices.Contains(known, name) {
			return nil, advice.Refuse("cannot omit a service: %v", prose.NoSuch("unknown service", name, known))
		}
	}
	parsed = parsed.WithServicesDisabled(omit...)
	if len(parsed.Services) == 0 {
		return nil, advice.Refuse("the Compose project has no service to start").
			Try("add a service, omit fewer, or enable a profile with the variable COMPOSE_PROFILES")
	}
	return parsed, nil
}

// Commands returns what the user trusts: a line for each service, and a hash of the whole resolved project. The hash does not cover the
// contents of mounted files and of build contexts.
func (l *Loaded) Commands() []string {
	resolved, _ := json.Marshal(l.Project) // it has only texts and numbers
	lines := []string{fmt.Sprintf("compose: %s (resolved: %.16x)", strings.Join(l.Files, " "), sha256.Sum256(resolved))}
	for _, c := range l.Containers {
		lines = append(lines, serviceLine(c))
	}
	return slices.Compact(lines)
}

func serviceLine(c *project.Container) string {
	source := c.Image
	if c.Build != nil {
		source = "built from " + shortPath(c.Build.Context)
	}
	return "  " + c.Service + ": " + source
}

// Detailed adds to each service in the result of [Loaded.Commands] what it runs, and which of the user's files it gets.
func (l *Loaded) Detailed(commands []string) (lines []string) {
	for _, line := range commands {
		lines = append(lines, line)
		at := slices.IndexFunc(l.Containers, func(c *project.Container) bool { return serviceLine(c) == line })
		if at < 0 {
			continue
		}

		c := l.Containers[at]
		if len(c.Entrypoint) > 0 {
			lines = append(lines, "    entrypoint: "+shell.Join(c.Entrypoint))
		}
		if len(c.Command) > 0 {
			lines = append(lines, "    command: "+shell.Join(c.Command))
		}
		for _, m := range c.Mounts {
			if m.Store.Source != "" {
				lines = append(lines, "    gets a copy of "+shortPath(m.Store.Source)+" at "+m.Target)
			}
		}
	}
	return lines
}

// IgnoredKeys returns the keys of Ignored in order.
func (l *Loaded) IgnoredKeys() []string { return slices.Sorted(maps.Keys(l.Ignored)) }
