package images

import (
	"bytes"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
)

// selfRefs has the images that [Self] has returned, by the address of the engine. Reading the program again for each
// cluster would take longer than the rest.
var (
	making   sync.Mutex // guards selfRefs
	selfRefs = map[string]string{}
)

// Self returns an image with this program at /capsize, and creates it if the engine does not have it. A test is a
// program, too: like main, its TestMain calls local.Main, which runs the services. If this program cannot run on the
// engine, as on a Mac, the image has the file that CAPSIZE_SANDBOX names, or else NAME-linux beside the executable, or else
// a new build by the Go toolchain. progress may be nil.
func Self(ctx context.Context, e *engine.Engine, progress func(string)) (ref string, err error) {
	making.Lock()
	defer making.Unlock()
	if ref := selfRefs[e.Host]; ref != "" {
		if _, found, err := local(ctx, e, ref); found || err != nil {
			return ref, err
		}
	}
	files, err := selfFiles(ctx, e, progress)
	if err == nil {
		ref, err = imageOf(ctx, e, files, progress)
	}
	if err != nil {
		return "", fmt.Errorf("cannot build an image of this program: %w", err)
	}
	selfRefs[e.Host] = ref
	return ref, nil
}

// selfFiles returns the program for the engine, and the libraries that it needs there.
func selfFiles(ctx context.Context, e *engine.Engine, progress func(string)) (map[string][]byte, error) {
	if given := os.Getenv("CAPSIZE_SANDBOX"); given != "" {
		files, err := programFiles(ctx, given, e.Arch)
		if err != nil {
			err = fmt.Errorf("CAPSIZE_SANDBOX=%s: %w", given, err)
		}
		return files, err
	}
	running, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find the path of the running executable: %w", err)
	}
	files, err := programFiles(ctx, running, e.Arch)
	if !errors.Is(err, errForeign) {
		return files, err
	}
	if files, err := programFiles(ctx, linuxBuildOf(running), e.Arch); err == nil {
		return files, nil
	}

	folder, failed := os.MkdirTemp("", "capsize-sandbox-*")
	if failed != nil {
		return nil, failed
	}
	defer func() { _ = os.RemoveAll(folder) }()
	tell(progress, "compiling this program for linux/%s", e.Arch)
	compiled, info := filepath.Join(folder, "capsize"), new(debug.BuildInfo)
	if known, ok := debug.ReadBuildInfo(); ok {
		info = known
	}
	if failed := compile(ctx, e, info.Path, compiled); failed != nil {
		return nil, fmt.Errorf("%w: %w", err, failed)
	}
	return programFiles(ctx, compiled, e.Arch)
}

// linuxBuildOf returns where a release for another system has the Linux build of an executable.
func linuxBuildOf(executable string) string {
	return strings.TrimSuffix(projectdir.Resolve(executable), ".exe") + "-linux"
}

// sourceDir returns a directory in which the go command finds one of capsize's own packages, if the source from which this program was
// built is still there. Otherwise it returns "", which is the current directory.
func sourceDir(pkg string) string {
	_, file, _, _ := runtime.Caller(0)
	if _, err := os.Stat(file); err != nil || !strings.HasPrefix(pkg, "github.com/capsize-dev/capsize/") {
		return ""
	}
	return filepath.Dir(file)
}

// errForeign is wrapped by the error of a program that the engine cannot run.
var errForeign = errors.New("the executable was not built for Linux")

// machines maps ELF's names of architectures to Go's.
var machines = map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64", elf.EM_386: "386",
	elf.EM_ARM: "arm", elf.EM_RISCV: "riscv64", elf.EM_S390: "s390x", elf.EM_PPC64: "ppc64le", elf.EM_LOONGARCH: "loong64"}

// programFiles returns the files of an image in which a program runs: the program and, unless it is static, the loader
// and the libraries of this machine.
func programFiles(ctx context.Context, program, arch string) (map[string][]byte, error) {
	content, err := os.ReadFile(program)
	if err != nil {
		return nil, err
	}
	parsed, err := elf.NewFile(bytes.NewReader(content))
	if err != nil {
		return nil, errForeign
	}
	if machines[parsed.Machine] != arch {
		return nil, fmt.Errorf("%w/%s, but for %s", errForeign, arch, parsed.Machine)
	}
	files := map[string][]byte{"capsize": content}
	for _, part := range parsed.Progs {
		if part.Type != elf.PT_INTERP {
			continue
		}
		loader, err := io.ReadAll(part.Open())
		if err != nil {
			return nil, err
		}
		return files, addLibraries(ctx, files, program, strings.TrimRight(string(loader), "\x00"))
	}
	return files, nil
}

// libraryFolder is where an image has the libraries of its program.
const libraryFolder = "/lib"

// addLibraries adds the loader of a program, and the libraries that the loader finds for it.
func addLibraries(ctx context.Context, files map[string][]byte, program, loader string) error {
	listed, err := exec.CommandContext(ctx, loader, "--list", program).Output()
	if err != nil {
		return fmt.Errorf("cannot list the shared libraries of %s with %s: %w", program, loader, err)
	}
	from := map[string]string{loader: loader}
	for line := range strings.Lines(string(listed)) { // libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f0000000000)
		if name, found, ok := strings.Cut(strings.TrimSpace(line), " => "); ok {
			from[path.Join(libraryFolder, path.Base(name))], _, _ = strings.Cut(found, " (")
		}
	}
	for name, file := range from {
		if files[strings.TrimPrefix(name, "/")], err = os.ReadFile(file); err != nil {
			return fmt.Errorf("cannot copy a shared library of %s: %w", program, err)
		}
	}
	return nil
}

// compile builds a main package, or the test of a package, without libraries for the engine. Its error contains the
// messages of the compiler, and what else the user can do.
func compile(ctx context.Context, e *engine.Engine, pkg, to string) error {
	build := []string{"build", "-o", to, pkg}
	if tested, isTest := strings.CutSuffix(pkg, ".test"); isTest {
		build = []string{"test", "-c", "-o", to, tested}
	}
	cmd := exec.CommandContext(ctx, "go", build...)
	cmd.Dir = sourceDir(pkg)
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0", "GOOS="+e.OS, "GOARCH="+e.Arch, "GOFLAGS=")
	said, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		err = fmt.Errorf("go %s: %w\n%s", strings.Join(build, " "), err, lastLines(string(said), 8))
		return advice.Error{Err: err, Do: fmt.Sprintf("build the program for Linux in its source directory with the command below, then rerun with "+
			"CAPSIZE_SANDBOX=capsize-linux\n         CGO_ENABLED=0 GOOS=%s GOARCH=%s go build -o capsize-linux %s", e.OS, e.Arch, pkg)}
	}
	return nil
}

func lastLines(text string, limit int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > limit {
		lines = lines[len(lines)-limit:]
	}
	return "         " + strings.Join(lines, "\n         ")
}
