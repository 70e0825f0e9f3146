package nightly

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/modcache"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/simulation/coverage"
)

const (
	coverageDir = "coverage"
	// profilesFile holds a [coverageOfNight], for a night that is resumed or merged.
	profilesFile = "profiles.json"
)

// coverageOfNight has the profile of each simulated Go server. The zero value has none.
type coverageOfNight []*serverProfile

type serverProfile struct {
	Name   string `json:"name"` // of the executable
	SHA256 string `json:"sha256"`
	Source string `json:"source,omitempty"` // see harness.Executable
	// Jobs has the names of the runs, so that a merge counts a run once even if several shards have made it.
	Jobs []string `json:"jobs,omitempty"`
	coverage.Profile
}

func (p *serverProfile) merge(other *serverProfile) error {
	if err := p.Merge(&other.Profile); err != nil {
		return err
	}
	all := slices.Sorted(slices.Values(slices.Concat(p.Jobs, other.Jobs)))
	p.Jobs = slices.Compact(all)
	p.Runs -= len(all) - len(p.Jobs)
	return nil
}

// of returns the profile of an executable, which it adds if necessary.
func (c *coverageOfNight) of(name, sha256, source string) *serverProfile {
	i := slices.IndexFunc(*c, func(p *serverProfile) bool { return p.SHA256 == sha256 })
	if i < 0 {
		i = len(*c)
		*c = append(*c, &serverProfile{Name: name, SHA256: sha256, Source: source})
	}
	return (*c)[i]
}

// add counts a run that ended the given time after the start of the night. It fails if a server's meta-data is not in a known format.
func (c *coverageOfNight) add(run pool.Result, after time.Duration) error {
	for _, role := range slices.Sorted(maps.Keys(run.Coverage)) {
		server := run.Servers[role]
		sample := run.Coverage[role]
		if len(sample.Packages) == 0 {
			continue
		}
		p := c.of(filepath.Base(server.Path), server.SHA256, server.Source)
		if err := p.Add(sample, after); err != nil {
			return fmt.Errorf("cannot read the code coverage of %s: %w", p.Name, err)
		}
		p.Jobs = append(p.Jobs, run.Name)
	}
	return nil
}

// readCoverage reads the coverage in a nightly directory, if it has any.
func readCoverage(dir string) (c coverageOfNight, err error) {
	file := filepath.Join(dir, coverageDir, profilesFile)
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	c = slices.DeleteFunc(c, func(p *serverProfile) bool { return p == nil })
	for _, p := range c {
		err = cmp.Or(err, p.Check())
	}
	if err != nil {
		return nil, advice.Refuse("cannot read %s: %v", file, err).Try("remove that file to continue without its code coverage")
	}
	return c, nil
}

// merge adds the coverage in a nightly directory.
func (c *coverageOfNight) merge(dir string) error {
	theirs, err := readCoverage(dir)
	if err != nil {
		return err
	}
	for _, p := range theirs {
		if err := c.of(p.Name, p.SHA256, p.Source).merge(p); err != nil {
			return fmt.Errorf("cannot merge the code coverage of %s in %s: %w", p.Name, dir, err)
		}
	}
	return nil
}

// label returns a name of a server that is unique in the night, and can be that of a file.
func (c coverageOfNight) label(p *serverProfile) string {
	label := p.Name
	if _, version, isPublished := strings.Cut(p.Source, "@"); isPublished {
		label += "@" + version
	}
	if slices.ContainsFunc(c, func(other *serverProfile) bool { return other != p && other.Name == p.Name && other.Source == p.Source }) {
		label += "-" + p.SHA256[:min(len(p.SHA256), 10)]
	}
	return strings.NewReplacer("/", "-", `\`, "-").Replace(label)
}

func (c coverageOfNight) fileOf(p *serverProfile) string {
	return path.Join(coverageDir, c.label(p)+".out")
}

// write replaces the coverage in a nightly directory. It removes no file that it has not written.
func (c coverageOfNight) write(dir string) error {
	var stale []string
	earlier, _ := readCoverage(dir) // a damaged file is replaced
	for _, p := range earlier {
		stale = append(stale, earlier.fileOf(p), path.Join(coverageDir, profilesFile))
	}

	var err error
	replace := func(name string, write func(io.Writer) error) {
		stale = slices.DeleteFunc(stale, func(other string) bool { return other == name })
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, coverageDir), 0o755), store.Replace(filepath.Join(dir, name), write))
	}
	for _, p := range c {
		replace(c.fileOf(p), func(w io.Writer) error { return p.WriteText(w, p.locator()) })
	}
	if len(c) > 0 {
		replace(path.Join(coverageDir, profilesFile), func(w io.Writer) error { return json.NewEncoder(w).Encode(c) })
	}

	for _, name := range stale {
		_ = os.Remove(filepath.Join(dir, name))
	}
	return err
}

// locator returns the function that names a source file so that "go tool cover" finds it. That tool finds the files of the user's own
// module by their import paths, but not those of a published one.
func (p *serverProfile) locator() func(file string) string {
	_, version, isPublished := strings.Cut(p.Source, "@")
	dir := ""
	if isPublished {
		dir = modcache.Dir(modcache.Root(context.Background()), p.Module, version)
	}
	return func(file string) string {
		if inModule, found := strings.CutPrefix(file, p.Module+"/"); found && dir != "" {
			return filepath.Join(dir, inModule)
		}
		return file
	}
}

// summarize returns what the reports say about the coverage of a night that has lasted so long.
func (c coverageOfNight) summarize(spent time.Duration) []nights.Coverage {
	var all []nights.Coverage
	for _, p := range c {
		summary := summaryOfProfile(&p.Profile, spent)
		summary.Server = c.label(p)
		summary.Profile = c.fileOf(p)
		if summary.Blocks > 0 {
			all = append(all, summary)
		}
	}
	slices.SortFunc(all, func(a, b nights.Coverage) int { return strings.Compare(a.Server, b.Server) })
	return all
}

func summaryOfProfile(p *coverage.Profile, spent time.Duration) nights.Coverage {
	s := nights.Coverage{Runs: p.Runs, Window: min(time.Hour, spent/4).Round(time.Second)}
	recently := int((spent - s.Window) / time.Second)
	files := map[string]nights.FileCoverage{}
	missed := map[string]int{} // blocks in the functions that never ran, by file

	for _, f := range p.Functions() {
		reached := 0
		for _, after := range f.ReachedAfter {
			if after > 0 {
				reached++
			}
			if after > recently {
				s.Recent++
			}
		}
		s.Functions++
		s.Blocks += len(f.Blocks)
		s.Reached += reached

		name := strings.TrimPrefix(f.File, p.Module+"/")
		file := files[name]
		file.File = name
		file.Blocks += len(f.Blocks)
		file.Reached += reached
		if reached == 0 {
			file.NeverRan = append(file.NeverRan, strings.TrimPrefix(f.Name, "*"))
			missed[name] += len(f.Blocks)
		}
		files[name] = file
	}

	for name := range missed {
		s.Files = append(s.Files, files[name])
	}
	slices.SortFunc(s.Files, func(a, b nights.FileCoverage) int {
		return cmp.Or(missed[b.File]-missed[a.File], strings.Compare(a.File, b.File))
	})
	return s
}
