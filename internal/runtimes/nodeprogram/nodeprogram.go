// Package nodeprogram provides the program that runs on every native or container node. The runtimes take the first of these:
//
//  1. cmd/capsize-node as a release build embeds it.
//  2. The running executable, if it is capsize's own and nodes can run it ([IsSelf]).
//  3. cmd/capsize-node, built from the source that the root package embeds, and cached ([Binary]).
//  4. The running executable of any other program, if that build fails, as it does without Go.
//
// Another module's executable comes last because its package initializers would run on every node, where the files and the environment
// variables that they may expect are missing.
package nodeprogram

import (
	"context"
	"debug/elf"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize"
	"github.com/capsize-dev/capsize/internal/contract/runtimesetup"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/gobuild"
)

//go:embed prebuilt
var prebuilt embed.FS

func prebuiltPath(arch string) string { return "prebuilt/linux-" + arch }

func isPrebuilt(arch string) bool {
	_, err := fs.Stat(prebuilt, prebuiltPath(arch))
	return err == nil
}

// IsSelf reports whether nodes with a GOARCH should run the running executable instead of [Binary].
func IsSelf(arch string) bool {
	if runtime.GOOS != "linux" || runtime.GOARCH != arch || isPrebuilt(arch) {
		return false
	}
	build, known := debug.ReadBuildInfo()
	if !known || build.Main.Path != "github.com/capsize-dev/capsize" {
		return false
	}
	// The race detector would slow down the nodes' disks and links.
	return !slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) && runsOnNodes(nodemain.SelfPath)
}

// runsOnNodes reports whether an executable is sure to start on a native node. There, shared libraries in home directories, such as
// Homebrew's, are hidden.
func runsOnNodes(path string) bool {
	executable, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer func() { _ = executable.Close() }()

	for _, segment := range executable.Progs {
		if segment.Type == elf.PT_INTERP {
			loader, err := io.ReadAll(segment.Open())
			return err == nil && strings.HasPrefix(string(loader), "/lib")
		}
	}
	return true
}

// NeedsSource reports whether the program for a GOARCH is built from source, now or by an earlier process.
func NeedsSource(arch string) bool { return !isPrebuilt(arch) && !IsSelf(arch) }

// Binary returns cmd/capsize-node for Linux on a GOARCH. The error wraps fs.ErrNotExist if that architecture is not supported. If
// progress is nil, a build is announced on standard error.
func Binary(ctx context.Context, arch string, progress func(string)) ([]byte, error) {
	if isPrebuilt(arch) {
		return prebuilt.ReadFile(prebuiltPath(arch))
	}
	if arch != "amd64" && arch != "arm64" {
		return nil, fmt.Errorf("capsize has no node program for linux/%s: %w", arch, fs.ErrNotExist)
	}

	if progress == nil {
		announce := sync.OnceFunc(func() { fmt.Fprintln(os.Stderr, "compiling capsize-node, which later runs take from the cache") })
		progress = func(string) { announce() }
	}
	built, err := gobuild.BuildEmbedded(ctx, capsize.NodeSource(), "cmd/capsize-node", arch, func(detail string) {
		runtimesetup.Busy(func(ctx context.Context, progress func(string)) { _, _ = Binary(ctx, arch, progress) })
		progress(detail)
	})
	if err != nil {
		return nil, fmt.Errorf("cannot build capsize-node for linux/%s: %w", arch, err)
	}
	return os.ReadFile(built.Path)
}
