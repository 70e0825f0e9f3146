package gobuild

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/simulation/guest"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkSystem returns an error if the runtime of the request cannot run a server on this machine.
func (b *builder) checkSystem() error { return checkSystem(b.Runtime, runtime.GOOS, runtime.GOARCH) }

func checkSystem(where, goos, goarch string) error {
	switch {
	case goos != "linux" && where != harness.ContainerRuntime:
		return advice.Error{
			Err: fmt.Errorf("the %s runtime can run Go servers only on Linux, not on %s", where, goos),
		}.Tryf("%s, or use %s", remedy.UseLinux(), remedy.Set("runtime", "containers"))
	case where == harness.VirtualRuntime && goarch != "amd64" && goarch != "arm64":
		return advice.Error{
			Err: fmt.Errorf("the simulation runtime can run Go servers only on amd64 and arm64, not on %s", goarch),
		}.Tryf("use %s", remedy.Set("runtime", "containers"))
	}
	return nil
}

// CanSimulate returns the version of the go command, or an error if this machine cannot build servers for simulation with it.
func CanSimulate(ctx context.Context) (goVersion string, err error) {
	if err := checkSystem(harness.VirtualRuntime, runtime.GOOS, runtime.GOARCH); err != nil {
		return "", err
	}
	tool, err := findToolchain(ctx, "go", rootDir, noWorkspace...)
	if err != nil {
		return "", err
	}
	if runtime.GOARCH == "amd64" { // the supervisor takes any release
		return tool.release(), nil
	}
	return tool.release(), checkRelease(tool.release())
}

// release returns the toolchain's version without the experiments that may follow it.
func (t toolchain) release() string {
	release, _, _ := strings.Cut(t.GOVERSION, " ")
	return release
}

// unknownRelease is a release of Go whose runtime capsize cannot patch.
type unknownRelease string

func (r unknownRelease) Error() string {
	return "cannot simulate a server that is built with " + string(r)
}

// note explains that a server runs under the supervisor for that reason.
func (r unknownRelease) note(server string) string {
	return fmt.Sprintf("%s ran under the supervisor, which is slower and has no code coverage, because capsize does not know the runtime of %s; "+
		"for the patched runtime, export GOTOOLCHAIN=%s.0", server, string(r), guest.GoVersions[len(guest.GoVersions)-1])
}

// checkRelease returns an error unless the simulator is known to work with the runtime of a Go release.
func checkRelease(release string) error {
	if slices.Contains(guest.GoVersions, version.Lang(release)) {
		return nil
	}
	return advice.Error{
		Err: unknownRelease(release),
		Why: "the simulator hooks into Go's runtime, and has been tested only with " + prose.And(guest.GoVersions),
	}.Tryf("export GOTOOLCHAIN=%s.0, or use %s",
		guest.GoVersions[len(guest.GoVersions)-1], remedy.Set("runtime", "native"))
}

// simulatorDigest identifies the code that the build adds to the server.
func (b *builder) simulatorDigest() string {
	if b.Runtime != harness.VirtualRuntime {
		return ""
	}
	return "simulator " + guest.Digest()
}

// pinToolchain makes the remaining commands of a build for simulation use the toolchain that has been selected. A toolchain in the
// module cache is reached through a symbolic link, because the go command refuses overlays for files in that cache.
func (b *builder) pinToolchain() (err error) {
	if b.Runtime != harness.VirtualRuntime {
		return nil
	}
	if err := checkRelease(b.tool.release()); err != nil {
		return err
	}
	if !b.tool.inModuleCache(b.tool.GOROOT) {
		return nil
	}
	if b.tool.GOROOT, err = b.cache.link(b.tool.GOROOT); err != nil {
		return err
	}
	b.tool.program = filepath.Join(b.tool.GOROOT, "bin", "go")
	b.tool = b.tool.with("GOROOT="+b.tool.GOROOT, "GOTOOLCHAIN=local")
	return nil
}

func (t toolchain) inModuleCache(path string) bool {
	return strings.HasPrefix(path, filepath.Clean(t.GOMODCACHE)+string(filepath.Separator))
}

// simulator has the arguments of "go build" that compile the simulator into a main package. The zero value adds nothing.
type simulator struct {
	flags      []string
	coverFlags []string
	tags       []string // including the user's own
}

func (s simulator) buildFlags() []string {
	if s.tags == nil {
		return nil
	}
	return append(slices.Concat(s.flags, s.coverFlags), "-tags="+strings.Join(s.tags, ","))
}

// dropAssertions removes the tag that enables the Antithesis SDK if a build has failed in that SDK, and reports whether it did. The
// SDK's early releases compile without cgo only while they are disabled.
func (s *simulator) dropAssertions(err error) bool {
	var failure goError
	if !errors.As(err, &failure) || !strings.Contains(failure.output, "antithesis-sdk-go") || !slices.Contains(s.tags, guest.AssertionsTag) {
		return false
	}
	s.tags = slices.DeleteFunc(s.tags, func(tag string) bool { return tag == guest.AssertionsTag })
	return true
}

// addSimulator writes the overlay for a main package.
func (b *builder) addSimulator(main listedPackage) (sim simulator, err error) {
	added, err := guest.Prepare(b.tool.GOROOT, main.Module.Path)
	if err != nil {
		return sim, fmt.Errorf("cannot add the simulator to %s: %w", b.Name, err)
	}

	replace := map[string]string{}
	for i, path := range slices.Sorted(maps.Keys(added.Overlay)) {
		replace[path] = filepath.Join(b.work, "overlay-"+strconv.Itoa(i))
		if err := os.WriteFile(replace[path], added.Overlay[path], 0o644); err != nil {
			return sim, err
		}
	}
	index, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return sim, err
	}

	indexFile := filepath.Join(b.work, "overlay.json")
	sim.tags = append(strings.Fields(strings.ReplaceAll(b.flag("tags"), ",", " ")), added.Tags...)
	sim.flags = []string{
		"-overlay=" + indexFile,
		"-ldflags=" + strings.TrimSpace(b.flag("ldflags")+" "+strings.Join(added.LDFlags, " ")),
	}
	sim.coverFlags = []string{"-cover"} // in every build, because a seed must give the same history in a nightly run and in its replay
	if covered := b.flag("coverpkg"); covered != "" {
		sim.coverFlags = append(sim.coverFlags, "-coverpkg="+covered+","+main.ImportPath)
	}
	return sim, os.WriteFile(indexFile, index, 0o644)
}
