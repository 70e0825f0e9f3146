package compose

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file replaces what a project needs from its host, where a test can do without it. A substitution grants nothing and reads nothing,
// and [checkSafety] refuses whatever remains.

// substitution is a kind of replacement. Its value is how the summary of a project describes it.
type substitution string

// The substitutions, in the order in which they are listed.
const (
	leftOutService substitution = "left out, because no service gets Docker's socket or the host"
	emptyVolume    substitution = "empty at the start, because a test uses none of your data"
	skippedClock   substitution = "not mounted, so the time zone is the image's"
)

// substitutions has what was replaced, by kind.
type substitutions map[substitution][]string

func (all substitutions) add(kind substitution, subject string) {
	if !slices.Contains(all[kind], subject) {
		all[kind] = append(all[kind], subject)
	}
}

// lines names each subject once.
func (all substitutions) lines() (lines []string) {
	for _, kind := range []substitution{leftOutService, emptyVolume, skippedClock} {
		if subjects := all[kind]; len(subjects) > 0 {
			lines = append(lines, prose.And(subjects)+": "+string(kind))
		}
	}
	return lines
}

// leaveOutServices returns a copy of a project without the proxies and tools that need the host.
func (all substitutions) leaveOutServices(parsed *types.Project, repo repository) *types.Project {
	dispensable := slices.DeleteFunc(parsed.ServiceNames(), func(name string) bool {
		return !isDispensable(parsed, parsed.Services[name], repo)
	})
	if len(dispensable) == len(parsed.Services) { // then they are the system under test
		return parsed
	}
	all[leftOutService] = dispensable
	return parsed.WithServicesDisabled(dispensable...)
}

// replaceMounts changes the mounts that have a substitution.
func (all substitutions) replaceMounts(parsed *types.Project, repo repository) {
	for _, name := range parsed.ServiceNames() {
		s := parsed.Services[name]
		var kept []types.ServiceVolumeConfig
		for _, v := range s.Volumes {
			switch substitutionFor(v, parsed, repo) {
			case skippedClock:
				all.add(skippedClock, v.Source)
				continue
			case emptyVolume:
				all.add(emptyVolume, v.Source)
				v.Type = types.VolumeTypeVolume // the path of a directory becomes the name, so that its users still share it
				v.Bind = nil
			}
			kept = append(kept, v)
		}
		s.Volumes = kept
		parsed.Services[name] = s
	}
	maps.DeleteFunc(parsed.Volumes, func(_ string, volume types.VolumeConfig) bool { return isForeign(volume) })
}

var (
	clockFiles = []string{"/etc/localtime", "/etc/timezone", "/usr/share/zoneinfo"}
	// systemDirs show the host itself, so an empty directory cannot stand for them.
	systemDirs = []string{"/dev", "/proc", "/run", "/sys", "/var/lib/docker", "/var/run"}
)

func isWithinAny(name string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return project.IsWithin(filepath.ToSlash(name), dir) })
}

// substitutionFor returns "" if a mount needs none, or can have none.
func substitutionFor(v types.ServiceVolumeConfig, parsed *types.Project, repo repository) substitution {
	switch {
	case v.Type == types.VolumeTypeVolume && isForeign(parsed.Volumes[v.Source]):
		return emptyVolume
	case v.Type != types.VolumeTypeBind || driveLetterOf(v) != nil || repo.contains(v.Source):
		return ""
	case isWithinAny(v.Source, clockFiles):
		return skippedClock
	case holdsData(v, repo):
		return emptyVolume
	}
	return ""
}

// isForeign reports whether a volume exists apart from its project.
func isForeign(volume types.VolumeConfig) bool {
	return bool(volume.External) || len(volume.DriverOpts) > 0 || volume.Driver != "" && volume.Driver != "local"
}

// holdsData reports whether a path outside the repository is a directory for a service's data. A file or a read-only directory supplies
// something instead, and so does a directory above the project. As in Compose, a path that does not exist is an empty directory.
func holdsData(v types.ServiceVolumeConfig, repo repository) bool {
	real := projectdir.Resolve(v.Source)
	if isSocket(v.Source) || isWithinAny(v.Source, systemDirs) || isWithinAny(real, systemDirs) || projectdir.Contains(real, repo.root) {
		return false
	}
	info, err := os.Stat(v.Source)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist) || !v.ReadOnly
	}
	return info.IsDir() && !v.ReadOnly
}

// isDispensable reports whether a service needs access that it cannot get, and only stands beside the application or in front of it.
func isDispensable(parsed *types.Project, s types.ServiceConfig, repo repository) bool {
	words := slices.Concat(project.Words(s.Name), project.ImageWords(s.Image))
	switch isBuilt := s.Build != nil; {
	case !isBuilt && project.HasAny(words, project.ToolProducts):
		return len(excessesOf(s, parsed, repo)) > 0
	case !usesEngine(s):
		return false
	case project.HasAny(words, project.ProxyProducts):
		return true
	default:
		return !isBuilt && (project.HasAny(words, project.ProxyWords) || isUnconnected(parsed, s))
	}
}

// usesEngine reports whether a service asks for the socket of Docker or Podman.
func usesEngine(s types.ServiceConfig) bool {
	return s.UseAPISocket || slices.ContainsFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool {
		isEngine := func(name string) bool {
			return strings.HasSuffix(name, "docker.sock") || strings.HasSuffix(name, "podman.sock")
		}
		return isEngine(v.Source) || isEngine(v.Target)
	})
}

// isUnconnected reports whether a service serves no requests, and has neither a dependency nor an image in common with another.
func isUnconnected(parsed *types.Project, s types.ServiceConfig) bool {
	for name, other := range parsed.Services {
		_, isNeeded := other.DependsOn[s.Name]
		if isNeeded || name != s.Name && other.Image == s.Image {
			return false
		}
	}
	return len(s.Ports)+len(s.Expose)+len(sitesOf(s))+len(s.DependsOn) == 0
}
