package gobuild

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// environment returns the variables that the runtime of the request dictates.
func (b *builder) environment() []string {
	env := []string{"GOOS=linux", "GOARCH=" + runtime.GOARCH}
	switch {
	case b.Runtime != harness.NativeRuntime:
		env = append(env, "CGO_ENABLED=0")
	case b.needsCgo:
		env = append(env, "CGO_ENABLED=1")
	}
	return env
}

// compile writes the executable to output.
func (b *builder) compile(ctx context.Context, output string) error {
	if err := b.checkFlags(); err != nil {
		return err
	}
	flags := slices.Concat(b.Flags, []string{"-trimpath", "-buildvcs=false"})
	packages := b.Package
	if b.source() != "" {
		dir, err := b.checkOut(ctx)
		if err != nil {
			return err
		}
		flags = append(flags, "-mod=mod")
		packages = []string{dir}
	} else if err := b.pinToolchain(); err != nil {
		return err
	}

	main, err := b.findMain(ctx, flags, packages)
	if err != nil {
		return err
	}
	b.declareSources(ctx, flags, packages)
	var sim simulator
	if b.Runtime == harness.VirtualRuntime {
		if sim, err = b.addSimulator(main); err != nil {
			return err
		}
	}

	b.progress("compiling " + b.Name)
	goBuild := func() error {
		args := slices.Concat([]string{"build", "-v", "-o", output}, flags, sim.buildFlags(), packages)
		_, err := b.tool.run(ctx, b.follow(), args...)
		return err
	}
	err = goBuild()
	if sim.dropAssertions(err) {
		b.progress("compiling " + b.Name + " without its assertions, which need cgo")
		err = goBuild()
	}
	if err != nil && sim.coverFlags != nil {
		// The coverage instrumentation shifts the columns in the compiler's messages, and has its own for a syntax error.
		sim.coverFlags = nil
		_, plain := b.tool.run(ctx, b.follow(), slices.Concat([]string{"list", "-export"}, flags, sim.buildFlags(), packages)...)
		err = cmp.Or(plain, err)
	}
	if err != nil {
		return b.explain(ctx, err, flags, packages)
	}
	return nil
}

// flag returns the value of a build flag from the command line, or else from GOFLAGS. The value of a flag without one is "true".
func (b *builder) flag(name string) (value string) {
	defaults, _ := shellquote.Split(b.tool.GOFLAGS) // the go command reports a mistake in it
	for _, word := range slices.Concat(defaults, b.Flags) {
		switch flag, text, hasValue := strings.Cut(strings.TrimLeft(word, "-"), "="); {
		case flag == name && hasValue:
			value = text
		case flag == name:
			value = "true"
		}
	}
	return value
}

// checkFlags refuses the build flags that cannot work in the runtime.
func (b *builder) checkFlags() error {
	isSet := func(name string) bool { return b.flag(name) != "" && b.flag(name) != "false" }
	for _, name := range []string{"exec", "n", "o"} {
		if isSet(name) {
			return advice.Refuse("cannot build %s with -%s: capsize builds and starts the server itself", b.Name, name).Try("remove -" + name)
		}
	}
	for _, name := range []string{"race", "msan", "asan"} {
		if isSet(name) && b.Runtime != harness.NativeRuntime {
			return needingCgo{advice.Refuse("cannot build %s with -%s: it requires cgo, which the %s runtime does not support",
				b.Name, name, b.Runtime).
				Tryf("remove -%s from the command and from GOFLAGS, or use %s", name, remedy.Set("runtime", "native"))}
		}
	}
	if isSet("overlay") && b.Runtime == harness.VirtualRuntime {
		return advice.Refuse("cannot build %s with -overlay: the simulator needs that flag itself", b.Name).
			Tryf("remove -overlay, or use %s", remedy.Set("runtime", "native"))
	}
	return nil
}

// listedPackage is a package as "go list" describes it.
type listedPackage struct {
	ImportPath, Name, Dir string
	Module                module
}

// findMain returns the package of the request, which must be a main package.
func (b *builder) findMain(ctx context.Context, flags, packages []string) (main listedPackage, err error) {
	text, err := b.tool.run(ctx, b.follow(), slices.Concat([]string{"list", "-find", "-json=ImportPath,Name,Dir,Module"}, flags, packages)...)
	if err != nil {
		return main, b.explain(ctx, err, flags, packages)
	}

	name := strings.Join(b.Package, " ")
	listed := json.NewDecoder(bytes.NewReader(text))
	if listed.Decode(&main) != nil || listed.More() {
		return main, advice.Refuse("%s must match exactly one package", name).Try("name the directory that contains the server's func main")
	}
	if main.Name != "main" {
		return main, advice.Refuse("%s is not a main package: it is package %s", name, main.Name).
			Try("name the directory that contains the server's func main")
	}
	return main, nil
}

// compiledPackage matches a line that "go build -v" prints when it compiles a package.
var compiledPackage = regexp.MustCompile(`^[\w.~+/-]+$`)

// follow returns a function that turns the go command's messages into progress, and reports whether a line was one of those.
func (b *builder) follow() func(line string) bool {
	compiled := 0
	return func(line string) bool {
		switch {
		case strings.HasPrefix(line, "go: downloading "):
			b.progress(strings.TrimPrefix(line, "go: "))
		case compiledPackage.MatchString(line):
			compiled++
			b.progress(fmt.Sprintf("compiling %s (%s)", b.Name, prose.Counted(compiled, "package")))
		default:
			return false
		}
		return true
	}
}

// networkFailure matches the go command's messages about a download that failed, which is no mistake of the user.
var networkFailure = regexp.MustCompile(`dial tcp|GOPROXY=off|TLS handshake|proxyconnect|no space left on device`)

// explain returns the error for a build that the go command has rejected.
func (b *builder) explain(ctx context.Context, err error, flags, packages []string) error {
	var failure goError
	if !errors.As(err, &failure) || networkFailure.MatchString(failure.output) {
		return fmt.Errorf("cannot build %s: %w", b.Name, err)
	}
	if needsNewerGo.MatchString(failure.output) {
		return explainToolchain(err)
	}

	refusal := advice.Refuse("cannot build %s: %v", b.Name, err)
	if b.Runtime == harness.NativeRuntime {
		return refusal
	}
	const withCgo = "{{if and .CgoFiles (not .Standard)}}{{.ImportPath}}{{end}}"
	listed, _ := b.tool.with("CGO_ENABLED=1").run(ctx, nil, slices.Concat([]string{"list", "-e", "-deps", "-f", withCgo}, flags, packages)...)
	if users := strings.Fields(string(listed)); len(users) > 0 {
		refusal.Why = fmt.Sprintf("%s uses cgo, which the %s runtime does not support", users[0], b.Runtime)
		refusal = refusal.Tryf("use %s, or select a pure Go implementation with -tags", remedy.Set("runtime", "native"))
		return needingCgo{refusal}
	}
	return refusal
}
