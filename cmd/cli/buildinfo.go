package cli

import (
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
)

// Version is the version of the release. The revision in the build information identifies the commit.
const Version = "0.1.0"

type versionInfo struct {
	Version  string            `json:"version"`
	Go       string            `json:"go"`
	OS       string            `json:"os"`
	Arch     string            `json:"arch"`
	Revision string            `json:"revision,omitempty"`
	Modules  map[string]string `json:"modules,omitempty"`
}

func (v versionInfo) String() string {
	build := fmt.Sprintf("%s, %s/%s", v.Go, v.OS, v.Arch)
	if v.Revision != "" {
		build += fmt.Sprintf(", revision %.12s", v.Revision)
	}
	return fmt.Sprintf("capsize %s (%s)", v.Version, build)
}

func version() versionInfo {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		build = &debug.BuildInfo{}
	}
	return versionOfBuild(build)
}

// commitVersion matches the version that Go gives to a commit without a tag.
var commitVersion = regexp.MustCompile(`[.-]\d{14}-([0-9a-f]{12})(\+.*)?$`)

// versionOfBuild finds capsize in a program, which may be of another module. go install knows the version of the
// module, and a build in a checkout knows the commit.
func versionOfBuild(build *debug.BuildInfo) versionInfo {
	v := versionInfo{Version: Version, Go: runtime.Version(), OS: runtime.GOOS, Arch: runtime.GOARCH,
		Modules: map[string]string{}}
	of := build.Main.Version
	for _, dep := range build.Deps {
		v.Modules[dep.Path] = dep.Version
		if dep.Path == "github.com/capsize-dev/capsize" {
			of = dep.Version
		}
	}
	if commit := commitVersion.FindStringSubmatch(of); commit != nil {
		v.Revision = commit[1]
	} else if release, is := strings.CutPrefix(of, "v"); is {
		v.Version = release
	}
	for _, s := range build.Settings {
		if s.Key == "vcs.revision" && v.Modules["github.com/capsize-dev/capsize"] == "" {
			v.Revision = s.Value
		}
	}
	return v
}
