// Package guest contains the code that is compiled into a server so that it can run in deterministic simulation.
//
// Neither the server nor the Go installation is modified. [Prepare] returns an overlay for "go build" with three parts:
//
//   - Hooks: one statement at the start of some functions of the installed standard library. They give the process a single thread,
//     a virtual clock and seeded random numbers, and they redirect its system calls. The files in the hooks directory support them.
//   - Package kernel, which answers the system calls, with package abi, which lists them, and package wire, through which it talks to
//     the coordinator. They are added to the standard library, so they do not depend on the server's module or its language version.
//   - A file in package runtime/coverage that imports the kernel. Every server is built with -cover, which makes its main package import
//     that one. The other hooks reach the kernel through linknames, so a change to the kernel does not recompile the standard library.
//
// With one thread and a virtual clock, the scheduler and the garbage collector are deterministic.
package guest

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"fmt"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// GoVersions lists the releases of Go whose runtime is known to work with the hooks.
var GoVersions = []string{"go1.26", "go1.27"}

//go:embed hooks abi/*.go kernel/*.go wire/*.go
var sources embed.FS

// supportFiles maps the files in the hooks directory to their places in the standard library. Two of them replace the files that
// the faketime tag selects.
var supportFiles = map[string]string{
	"hooks/runtime.go.txt":  "runtime/time_fake.go",
	"hooks/syscall.go.txt":  "syscall/time_fake.go",
	"hooks/sync.go.txt":     "sync/capsize.go",
	"hooks/coverage.go.txt": "runtime/coverage/capsize.go",
}

const (
	importPathHere    = "github.com/capsize-dev/capsize/internal/simulation/guest/"
	importPathInGuest = "capsize/"
)

// AssertionsTag enables the assertions of servers that use the Antithesis SDK's "default-no-op" releases. It is among the tags of a
// [Build], but the simulator works without it.
const AssertionsTag = "enable_antithesis_sdk"

var (
	tags = []string{"faketime", "capsize_guest", AssertionsTag}
	// The kernel links to names inside the runtime. The debug information is for capsize debug; compressing it would slow down the linker.
	linkerFlags = []string{"-checklinkname=0", "-compressdwarf=false"}
)

// Build describes what "go build" needs to compile a server for simulation.
type Build struct {
	Overlay map[string][]byte // the content of added and replaced files, by absolute path
	Tags    []string
	LDFlags []string
}

// Prepare returns the build of a main package that belongs to the module with this path. That package must be built with -cover.
func Prepare(goroot, module string) (Build, error) {
	overlay := map[string][]byte{}
	for name, source := range guestSources() {
		place := cmp.Or(supportFiles[name], importPathInGuest+name)
		overlay[filepath.Join(goroot, "src", place)] = bytes.ReplaceAll(source, []byte(importPathHere), []byte(importPathInGuest))
	}

	target := build.Context{
		GOROOT: goroot, GOOS: "linux", GOARCH: cmp.Or(os.Getenv("GOARCH"), runtime.GOARCH), Compiler: "gc", BuildTags: tags,
		ToolTags: build.Default.ToolTags, ReleaseTags: build.Default.ReleaseTags,
	}
	for pkg := range hooks {
		if err := hookPackage(overlay, target, pkg); err != nil {
			return Build{}, err
		}
	}

	flags := append(slices.Clone(linkerFlags), "-X="+importPathInGuest+"kernel.mainModule="+module)
	return Build{Overlay: overlay, Tags: slices.Clone(tags), LDFlags: flags}, nil
}

// Digest returns a hash of everything that [Prepare] adds to a server.
func Digest() string {
	hash := sha256.New()
	_, _ = fmt.Fprintln(hash, hooks, tags, linkerFlags) // fmt sorts maps

	files := guestSources()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		_, _ = fmt.Fprintf(hash, "%s %d\n%s", name, len(files[name]), files[name])
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// guestSources returns the embedded files that a server needs, by their path in this directory.
func guestSources() map[string][]byte {
	names, _ := fs.Glob(sources, path.Join("*", "*")) // the pattern is valid
	files := map[string][]byte{}
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") && !strings.HasPrefix(path.Base(name), "hosted_") {
			files[name], _ = sources.ReadFile(name) // it was just listed
		}
	}
	return files
}
