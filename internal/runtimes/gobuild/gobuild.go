// Package gobuild compiles the server of a "go run" command line for one of the runtimes, and caches the executable.
// [BuildEmbedded] uses the same cache for the node program.
//
// Servers are reproducible: the same source, flags and toolchain give the same SHA-256 in any directory. A published module at an
// exact version is built once, and then works offline. Any other package is passed to the go command once per process, so Go's
// own cache decides what has to be compiled again.
package gobuild

import (
	"cmp"
	"context"
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/host/pin"
)

// Request describes a build.
type Request struct {
	gorun.Command        // its Args are ignored
	Name          string // of the executable, and of the server in messages
	// Runtime is harness.NativeRuntime, ContainerRuntime or VirtualRuntime.
	Runtime string
	// IsSupervised leaves the simulator out of a build for the simulation runtime. A server that needs cgo is built in that way in any case.
	// The result then has an empty Supervision, for the caller to fill in.
	IsSupervised bool
	// Revision is a git revision of the repository that contains Dir. If it is set, that revision is built instead of the working tree.
	Revision string

	needsCgo bool
}

// outcome is the result of a request in this process.
type outcome struct {
	turn   chan struct{} // a lock that can be given up when a context ends
	server harness.Executable
	err    error
}

// outcomes has an *outcome for each request, so that all runs of a batch use one executable even if the source changes meanwhile.
var outcomes sync.Map

// Build returns the executable for a request. It is safe for concurrent use, also by several processes, which then share one
// build. The error of a mistake in the command line or in the source wraps harness.ErrRefused.
func Build(ctx context.Context, r Request, progress func(string)) (harness.Executable, error) {
	var err error
	if r.Dir, err = filepath.Abs(r.Dir); err != nil {
		return harness.Executable{}, err
	}
	r.Go = cmp.Or(r.Go, "go")
	r.Args = nil

	return oncePerProcess(ctx, fmt.Sprintf("%#v", r), r.Name, func() (harness.Executable, error) { return buildForRuntime(ctx, r, progress) })
}

// oncePerProcess returns the outcome of a key. It calls build unless an earlier call has failed or its executable still exists.
func oncePerProcess(ctx context.Context, key, name string, build func() (harness.Executable, error)) (harness.Executable, error) {
	stored, _ := outcomes.LoadOrStore(key, &outcome{turn: make(chan struct{}, 1)})
	o := stored.(*outcome)
	select {
	case o.turn <- struct{}{}:
		defer func() { <-o.turn }()
	case <-ctx.Done():
		return harness.Executable{}, ctx.Err()
	}
	if o.err != nil || markUsed(o.server) {
		return o.server, o.err
	}

	server, err := build()
	if ctx.Err() != nil {
		return harness.Executable{}, fmt.Errorf("the build of %s was interrupted: %w", name, ctx.Err())
	}
	o.server = server
	o.err = err
	return server, err
}

// builder is the state of one build.
type builder struct {
	Request
	progress func(string)
	cache    cache
	tool     toolchain
	module   module  // the zero value unless the package is PATH@VERSION
	work     string  // a temporary directory
	given    Request // as it was before the paths were moved to the copy of a revision
	commit   string  // the hash of Revision
}

func build(ctx context.Context, r Request, progress func(string)) (none harness.Executable, err error) {
	b := &builder{Request: r, given: r, progress: progress}
	if err := b.checkSystem(); err != nil {
		return none, err
	}
	if b.cache, err = openCache(); err != nil {
		return none, err
	}
	if b.work, err = b.cache.tempDir(); err != nil {
		return none, err
	}
	defer func() { _ = os.RemoveAll(b.work) }()
	if err := b.identify(ctx); err != nil {
		return none, err
	}

	key := b.key()
	unlock, err := b.lock(ctx, key)
	if err != nil {
		return none, err
	}
	defer unlock()
	previous, found := b.cache.lookUp(key)
	if found && previous.Source != "" {
		return previous, nil
	}

	output := filepath.Join(b.work, "executable")
	if found {
		_ = os.Link(previous.Path, output) // the go command skips linking if its output is up to date
	}
	if err := b.compile(ctx, output); err != nil {
		return none, err
	}
	defer b.cache.prune()
	return b.cache.store(key, output, r.Name, harness.Executable{GoVersion: b.tool.GOVERSION, Source: b.source(), Revision: b.commit})
}

func (b *builder) lock(ctx context.Context, key string) (unlock func(), err error) {
	return b.cache.lock(ctx, key, func() { b.progress("waiting for another process that is building " + b.Name) })
}

// identify finds the toolchain, and the exact version of a published package or a revision.
func (b *builder) identify(ctx context.Context) (err error) {
	if b.Revision != "" { // first, because its go.mod may ask for another toolchain
		if err := b.exportRevision(ctx); err != nil {
			return err
		}
	}

	importPath, version := b.Versioned()
	if version == "" {
		b.tool, err = b.selectToolchain(ctx, b.Dir, b.environment())
		return err
	}

	if b.tool, err = b.selectToolchain(ctx, rootDir, append(b.environment(), noWorkspace...)); err != nil {
		return err
	}
	if exactVersion.MatchString(version) {
		return nil
	}
	b.progress("looking up " + b.Package[0])
	if b.module, err = b.tool.findModule(ctx, importPath, version); err != nil {
		return err
	}
	b.Package = []string{importPath + "@" + b.module.Version}
	return nil
}

// selectToolchain prefers the release that a run has recorded, if the go command can get it and may switch to it.
func (b *builder) selectToolchain(ctx context.Context, dir string, env []string) (toolchain, error) {
	usual, err := findToolchain(ctx, b.Go, dir, env...)
	recorded := pin.GoRelease()
	if err != nil || !version.IsValid(recorded) || recorded == usual.release() || usual.GOTOOLCHAIN == "local" {
		return usual, err
	}

	b.progress("selecting " + recorded + ", which the run has recorded")
	pinned, err := findToolchain(ctx, b.Go, dir, append(env, "GOTOOLCHAIN="+recorded+"+auto")...)
	if err != nil { // the caller sees the other release in the result
		return usual, nil
	}
	return pinned, nil
}

// source returns PACKAGE@VERSION for a published package, and otherwise "".
func (b *builder) source() string {
	if _, version := b.Versioned(); version == "" {
		return ""
	}
	return b.Package[0]
}

// cacheFormat is part of every key. It must change whenever the same request is going to produce a different executable.
const cacheFormat = "1"

// key returns a hash of everything besides source files that determines the executable.
func (b *builder) key() string {
	dir := b.Dir
	packages := b.Package
	switch {
	case b.source() != "":
		dir = ""
	case b.commit != "":
		dir = b.given.Dir + "@" + b.commit
		packages = b.given.Package
	}
	return hashOf(fmt.Sprintf("%q", []any{cacheFormat, dir, packages, b.Flags, b.Name, b.tool.settings, b.simulatorDigest()}))
}
