package compose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
)

// buildOf returns the build of a service, or that of another service which builds its image, or nil.
func (c *converter) buildOf(s types.ServiceConfig) (*project.Build, error) {
	b := s.Build
	if b == nil {
		b = c.builds[imagename.Canonical(s.Image)]
	}
	if b == nil {
		return nil, nil
	}
	return c.convertBuild(b, new(0))
}

// buildsByImage returns the builds of a project, by the canonical form of each name that Compose gives to their results.
func buildsByImage(parsed *types.Project) map[string]*types.BuildConfig {
	builds := map[string]*types.BuildConfig{}
	for _, name := range slices.Backward(parsed.ServiceNames()) { // so the first service decides
		s := parsed.Services[name]
		if s.Build == nil {
			continue
		}
		for _, tag := range append([]string{cmp.Or(s.Image, parsed.Name+"-"+name)}, s.Build.Tags...) {
			builds[imagename.Canonical(tag)] = s.Build
		}
	}
	return builds
}

// baseOf returns the build that an additional context such as "service:base" stands for, or nil. That service need not be started.
func baseOf(parsed *types.Project, context string) *types.BuildConfig {
	name, isService := strings.CutPrefix(context, types.ServicePrefix)
	if !isService {
		return nil
	}
	return cmp.Or(parsed.Services[name].Build, parsed.DisabledServices[name].Build)
}

// maxBuilds limits the builds that one image needs.
const maxBuilds = 32

// convertBuild adds the build and its bases to count.
func (c *converter) convertBuild(b *types.BuildConfig, count *int) (_ *project.Build, err error) {
	*count++
	if *count > maxBuilds {
		return nil, fmt.Errorf("the services in its additional_contexts form a cycle, or need more than %d builds", maxBuilds)
	}
	if err := checkBuildFiles(b); err != nil {
		return nil, err
	}

	build := &project.Build{
		Context: b.Context, Inline: b.DockerfileInline, Target: b.Target, Args: b.Args.ToMapping(),
		Contexts: maps.Clone(b.AdditionalContexts), Bases: map[string]*project.Build{}, Flags: buildFlagsOf(b),
	}
	if build.Inline == "" {
		build.Dockerfile = inDir(b.Context, b.Dockerfile)
	}
	for _, name := range slices.Sorted(maps.Keys(b.AdditionalContexts)) {
		base := baseOf(c.parsed, b.AdditionalContexts[name])
		if base == nil {
			continue
		}
		if err := c.budget.spend(c.Files[0], extentOf(asTree(base))); err != nil {
			return nil, err
		}
		if build.Bases[name], err = c.convertBuild(base, count); err != nil {
			return nil, err
		}
		delete(build.Contexts, name)
	}
	return build, nil
}

func buildFlagsOf(b *types.BuildConfig) (flags []string) {
	if b.Network == "none" {
		flags = append(flags, "--network=none")
	}
	if b.ShmSize > 0 {
		flags = append(flags, fmt.Sprint("--shm-size=", int64(b.ShmSize)))
	}
	for _, host := range slices.Sorted(slices.Values(b.ExtraHosts.AsList(":"))) {
		flags = append(flags, "--add-host="+host)
	}
	for _, u := range ulimitsOf(b.Ulimits) {
		flags = append(flags, fmt.Sprintf("--ulimit=%s=%d:%d", u.Name, u.Soft, u.Hard))
	}
	return flags
}

// checkBuildFiles limits the files that Docker parses for a build.
func checkBuildFiles(b *types.BuildConfig) error {
	if b == nil {
		return nil
	}
	const ignoreFile = ".dockerignore"
	for _, name := range []string{b.Dockerfile, b.Dockerfile + ignoreFile, ignoreFile} {
		file := inDir(b.Context, name)
		if err := inputfile.CheckSize(file, inputfile.MaxSize); err != nil {
			return fmt.Errorf("cannot read %s: %w", relativePath(file), err)
		}
	}
	return nil
}

// goArchitectures has the other spellings that Docker accepts.
var goArchitectures = map[string]string{"x86_64": "amd64", "x86-64": "amd64", "aarch64": "arm64", "i386": "386", "armhf": "arm"}

// platformOf reads OS[/ARCHITECTURE[/VARIANT]], or an architecture alone. Of a build's several platforms, the engine's own is used.
func platformOf(s types.ServiceConfig) project.Platform {
	written := s.Platform
	if written == "" && s.Build != nil && len(s.Build.Platforms) == 1 {
		written = s.Build.Platforms[0]
	}
	written = strings.ToLower(written)
	if written == "" || written == "linux" {
		return project.Platform{}
	}
	if !strings.Contains(written, "/") {
		written = "linux/" + written
	}

	system, rest, _ := strings.Cut(written, "/")
	architecture, variant, _ := strings.Cut(rest, "/")
	return project.Platform{OS: system, Architecture: cmp.Or(goArchitectures[architecture], architecture), Variant: variant}
}
