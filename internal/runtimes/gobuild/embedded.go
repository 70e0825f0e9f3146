package gobuild

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"github.com/capsize-dev/capsize/harness"
)

// BuildEmbedded returns a static executable for Linux of the main package in a directory of source, which is a module. The result is
// cached by the module's content, so only the first call needs the go command. Concurrent calls share a build, as for [Build].
func BuildEmbedded(ctx context.Context, source fs.FS, dir, arch string, progress func(string)) (none harness.Executable, err error) {
	digest, err := digestOf(source)
	if err != nil {
		return none, err
	}
	key := hashOf(fmt.Sprintf("%q", []string{cacheFormat, digest, dir, arch}))
	b := &builder{Request: Request{Name: path.Base(dir)}, progress: progress}

	return oncePerProcess(ctx, key, b.Name, func() (harness.Executable, error) {
		if b.cache, err = openCache(); err != nil {
			return none, err
		}
		unlock, err := b.lock(ctx, key)
		if err != nil {
			return none, err
		}
		defer unlock()
		if cached, found := b.cache.lookUp(key); found {
			return cached, nil
		}

		if b.work, err = b.cache.tempDir(); err != nil {
			return none, err
		}
		defer func() { _ = os.RemoveAll(b.work) }()
		output := filepath.Join(b.work, "executable")
		if err := b.compileEmbedded(ctx, source, dir, arch, output); err != nil {
			return none, err
		}
		defer b.cache.prune()
		return b.cache.store(key, output, b.Name, harness.Executable{})
	})
}

// digestOf returns a hash of the names and contents of all files except tests.
func digestOf(source fs.FS) (string, error) {
	var list strings.Builder
	err := fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasSuffix(name, "_test.go") {
			return err
		}
		content, err := fs.ReadFile(source, name)
		fmt.Fprintln(&list, hashOf(string(content)), name)
		return err
	})
	return hashOf(list.String()), err
}

func (b *builder) compileEmbedded(ctx context.Context, source fs.FS, dir, arch, output string) error {
	program, err := exec.LookPath("go")
	if err != nil {
		return err
	}
	tool := toolchain{program: program, dir: filepath.Join(b.work, "source"), env: noWorkspace}.with(
		"GOOS=linux", "GOARCH="+arch, "GOAMD64=v1", "GOARM64=v8.0", "CGO_ENABLED=0",
		"GOFLAGS=-buildvcs=false", // replaces the user's flags, which an empty value would not do after "go env -w"
		"GOTMPDIR="+b.work,        // so that the files of a killed build are pruned
	)
	if err := os.CopyFS(tool.dir, source); err != nil {
		return err
	}

	// Without -trimpath, the go command reuses most of the packages that it compiled for the running program.
	b.progress("compiling " + b.Name)
	_, err = tool.run(ctx, b.follow(), "build", "-v", "-ldflags=-s -w", "-o", output, "./"+dir)
	return err
}
