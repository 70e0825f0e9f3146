package gobuild

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// module is a module as the go command describes it.
type module struct {
	Path, Version string
	Dir, GoMod    string
}

var goLine = regexp.MustCompile(`(?m)^go\s+(\d[\w.]*)`)

// goVersion returns the version in the go line of the module's go.mod, or "" if there is none. The go command does not report a
// version that is newer than itself.
func (m module) goVersion() string {
	text, _ := os.ReadFile(m.GoMod) // the download reports a module that cannot be read
	if match := goLine.FindSubmatch(text); match != nil {
		return string(match[1])
	}
	return ""
}

// exactVersion matches a version that always means the same source, unlike latest, v3.5 or the name of a branch.
var exactVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+([-+][\w.+-]+)?$`)

// notPublished matches the responses of module proxies and repositories to a module or version that does not exist.
var notPublished = regexp.MustCompile(
	`: 4(03|04|10) |not found|no such file|unknown revision|invalid version|no matching versions|malformed module path|unrecognized import`)

// findModule returns the module that provides a package at a version or a query, such as latest. It does not download the source.
func (t toolchain) findModule(ctx context.Context, importPath, query string) (module, error) {
	t = t.forPublished()
	var first, unreachable error
	for prefix := importPath; prefix != "." && prefix != "/"; prefix = path.Dir(prefix) {
		var found module
		err := t.decode(ctx, &found, "list", "-m", "-json", prefix+"@"+query)
		if err == nil {
			return found, nil
		}
		if !notPublished.MatchString(err.Error()) || networkFailure.MatchString(err.Error()) {
			// A proxy does not have a path that is no module, so the go command has tried the next entry of GOPROXY. That one may be
			// out of reach, although the proxy has the module.
			unreachable = cmp.Or(unreachable, err)
		}
		first = cmp.Or(first, err)
		if strings.Count(prefix, "/") <= 1 { // a host name alone is hardly ever a module
			break
		}
	}

	if unreachable != nil {
		return module{}, advice.Error{Err: fmt.Errorf("cannot download %s@%s", importPath, query)}.Because(unreachable).
			Try("check the network connection and GOPROXY")
	}
	refusal := advice.Refuse("cannot find version %s of %s", query, importPath)
	if first != nil {
		refusal = refusal.Because(first)
	}
	return module{}, refusal.Try(t.adviseOnVersion(ctx, importPath, query))
}

// adviseOnVersion says what to do if a query selects no version. Only a module has a list of versions, and the package may be
// in a subdirectory of its module.
func (t toolchain) adviseOnVersion(ctx context.Context, importPath, query string) string {
	if query != "latest" {
		if latest, err := t.findModule(ctx, importPath, "latest"); err == nil {
			return fmt.Sprintf("use @%s, or list all versions: go list -m -versions %s", latest.Version, latest.Path)
		}
	}
	return "check the spelling of the package, and that GOPROXY and GOPRIVATE give access to its module"
}

// forPublished returns the toolchain for requests about published modules, which must not depend on the user's own module.
func (t toolchain) forPublished() toolchain {
	return t.in(rootDir).with("GOFLAGS=-mod=mod")
}

// resolved has the results of [Resolve].
var resolved sync.Map

// Resolve returns the exact version that a query such as latest or v3.5 selects for a package. It gives the same result for the
// life of the process. An exact version is returned as it is, without running the go command.
func Resolve(ctx context.Context, importPath, query string) (string, error) {
	if exactVersion.MatchString(query) {
		return query, nil
	}
	key := importPath + "@" + query
	if known, found := resolved.Load(key); found {
		return known.(string), nil
	}

	tool, err := findToolchain(ctx, "go", rootDir, noWorkspace...)
	if err != nil {
		return "", err
	}
	found, err := tool.findModule(ctx, importPath, query)
	if err != nil {
		return "", err
	}
	known, _ := resolved.LoadOrStore(key, found.Version)
	return known.(string), nil
}

// checkOut copies a published module into the work directory, makes it the main module of the build, and returns the directory of
// the package in it. Building it in place is impossible: "go install" refuses a module with replace directives, and overlays cannot
// change the module cache. As the main module, it keeps its own dependency versions and GODEBUG defaults.
func (b *builder) checkOut(ctx context.Context) (dir string, err error) {
	importPath, exact := b.Versioned()
	b.progress("downloading " + b.source())
	if b.module.Path == "" {
		if b.module, err = b.tool.findModule(ctx, importPath, exact); err != nil {
			return "", err
		}
	}
	root := filepath.Join(b.work, "module")
	if err := b.switchToolchain(ctx, root); err != nil {
		return "", err
	}

	var download struct{ Dir, Error string }
	text, err := b.tool.forPublished().run(ctx, nil, "mod", "download", "-json", b.module.Path+"@"+b.module.Version)
	if json.Unmarshal(text, &download) == nil && download.Error != "" {
		err = errors.New(download.Error)
	}
	if err != nil {
		return "", advice.Error{Err: fmt.Errorf("cannot download %s", b.source())}.Because(err)
	}
	if err := errors.Join(os.RemoveAll(root), os.CopyFS(root, os.DirFS(download.Dir))); err != nil {
		return "", err
	}

	dir = "." + strings.TrimPrefix(importPath, b.module.Path)
	if sources, _ := fs.Glob(os.DirFS(filepath.Join(root, dir)), "*.go"); len(sources) == 0 {
		return "", advice.Refuse("the module %s@%s has no package %s", b.module.Path, b.module.Version, importPath).
			Try("name the directory that contains the server's func main")
	}
	return dir, b.detach(ctx, root)
}

// switchToolchain selects the toolchain for the module's Go version, and creates root as its working directory.
func (b *builder) switchToolchain(ctx context.Context, root string) (err error) {
	goMod := "module toolchain\n"
	needed := b.module.goVersion()
	if needed != "" {
		goMod += "go " + needed + "\n"
	}
	if err := errors.Join(os.Mkdir(root, 0o755), os.WriteFile(filepath.Join(root, "go.mod"), []byte(goMod), 0o644)); err != nil {
		return err
	}
	if b.tool, err = findToolchain(ctx, b.Go, root, append(b.environment(), noWorkspace...)...); err != nil {
		return err
	}
	if running := b.tool.release(); version.IsValid(running) && version.Compare(running, "go"+needed) < 0 {
		return tooOld(b.source(), needed, running)
	}
	return b.pinToolchain()
}

// detach removes the replace directives that point to directories. Those hold other modules of the same repository, which are not
// part of the download, so their published versions are used.
func (b *builder) detach(ctx context.Context, root string) error {
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		_, err := b.tool.run(ctx, nil, "mod", "init", b.module.Path)
		return err
	}
	var goMod struct{ Replace []struct{ Old, New module } }
	if err := b.tool.decode(ctx, &goMod, "mod", "edit", "-json"); err != nil {
		return err
	}

	edit := []string{"mod", "edit", "-toolchain=none"}
	for _, r := range goMod.Replace {
		if r.New.Version == "" {
			edit = append(edit, "-dropreplace="+strings.TrimSuffix(r.Old.Path+"@"+r.Old.Version, "@"))
		}
	}
	_, err := b.tool.run(ctx, nil, edit...)
	return err
}
