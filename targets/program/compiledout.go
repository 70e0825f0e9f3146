package program

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/capsize-dev/capsize/internal/compose/inspect"
	"github.com/capsize-dev/capsize/internal/compose/serviceimage"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/owntests/sdk"
	"github.com/capsize-dev/capsize/targets/internal/builtin"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// compiledOut has the results of [findCompiledOut] by [scannedKey], because each run of a search builds its target again.
var compiledOut sync.Map

// scannedKey has all that decides which files are examined. The projects of one nightly run may share a service's name and its image.
type scannedKey struct{ image, mounts, roots string }

// findCompiledOut returns the path of an executable at or below some roots whose SDK is compiled out, or "".
func findCompiledOut(ctx context.Context, c *project.Container, roots ...string) (string, error) {
	key := scannedKey{image: c.Resolved.Ref + c.Resolved.Path, roots: strings.Join(roots, "\n")}
	for _, m := range c.Mounts {
		key.mounts += m.Store.Source + ":" + m.Target + "\n"
	}
	if known, isKnown := compiledOut.Load(key); isKnown {
		return known.(string), nil
	}

	found, err := scanForCompiledOut(ctx, c, roots)
	if err == nil {
		compiledOut.Store(key, found)
	}
	return found, err
}

// programPaths returns the paths at which the program of a container may be.
func programPaths(c *project.Container) (paths []string) {
	launch := inspect.LaunchOf(c)
	if len(launch.Args) == 0 {
		return nil
	}
	program := launch.Args[0]
	if strings.Contains(program, "/") {
		return []string{resolveIn(cmp.Or(c.WorkingDir, c.Resolved.WorkingDir), program)}
	}
	for dir := range strings.SplitSeq(cmp.Or(launch.Env["PATH"], usualPath), ":") {
		paths = append(paths, path.Join("/", dir, program))
	}
	return paths
}

func resolveIn(dir, file string) string {
	if path.IsAbs(file) {
		return path.Clean(file)
	}
	return path.Join("/", dir, file)
}

// scanForCompiledOut examines the executables at and below roots, and those to which the links among them lead.
func scanForCompiledOut(ctx context.Context, c *project.Container, roots []string) (found string, err error) {
	var scanned []string
	for len(roots) > 0 && found == "" && err == nil {
		scanned = append(scanned, roots...)
		var linked []string
		err = serviceimage.Walk(ctx, c, roots, func(name string, mode fs.FileMode, content io.Reader) error {
			if found != "" || mode&0o111 == 0 || isReleasedWithoutAssertions(name) {
				return nil
			}
			if mode&fs.ModeSymlink != 0 {
				destination, err := io.ReadAll(content)
				linked = append(linked, resolveIn(path.Dir(name), string(destination)))
				return err
			}
			isCompiledOut, err := sdk.IsCompiledOut(content)
			if isCompiledOut {
				found = name
			}
			return err
		})
		roots = slices.DeleteFunc(linked, func(file string) bool {
			return slices.ContainsFunc(scanned, func(root string) bool { return project.IsWithin(file, root) })
		})
	}
	return found, err
}

func isReleasedWithoutAssertions(file string) bool {
	return slices.ContainsFunc(builtin.Protocols(), func(p nodes.Protocol) bool {
		return slices.Contains(p.Family.WithoutAssertions, path.Base(file))
	})
}
