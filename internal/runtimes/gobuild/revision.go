package gobuild

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/git"
)

// exportRevision copies the files of the request's git revision into the work directory, and points the request at the copy. It
// reads the repository, and changes neither its working tree nor its index.
func (b *builder) exportRevision(ctx context.Context) error {
	top, err := git.Run(ctx, b.Dir, nil, "rev-parse", "--show-toplevel")
	if errors.Is(err, exec.ErrNotFound) {
		return advice.Error{Err: fmt.Errorf("cannot build the revision %s: git is not installed", b.Revision), Do: "install git"}
	}
	if err != nil {
		return advice.Refuse("cannot build the revision %s: git cannot read a repository at %s", b.Revision, b.Dir).Because(err).
			Try("run capsize in your server's git repository, or name the other version's package or command instead of a revision")
	}
	if b.commit, err = git.Resolve(ctx, top, b.Revision+"^{commit}"); err != nil {
		return advice.Refuse("unknown git revision %q in %s", b.Revision, top).
			Try("name a tag, a branch or a commit; in a shallow clone, fetch it first")
	}

	b.progress("checking out " + b.Revision)
	tree := filepath.Join(b.work, "tree")
	if err := git.Export(ctx, top, b.commit, tree); err != nil {
		return fmt.Errorf("cannot check out the revision %s: %w", b.Revision, err)
	}
	return b.moveTo(top, tree)
}

// moveTo replaces the paths of the request, which are in the repository at top, with those in a copy of it.
func (b *builder) moveTo(top, tree string) (err error) {
	dir := b.Dir
	if b.Dir, err = b.pathInCopy(dir, top, tree); err != nil {
		return err
	}

	b.Package = slices.Clone(b.Package)
	for i, name := range b.Package {
		if !filepath.IsAbs(name) && !strings.HasPrefix(name, ".") { // an import path, or a file in Dir
			continue
		}
		if !filepath.IsAbs(name) {
			name = filepath.Join(dir, name)
		}
		if b.Package[i], err = b.pathInCopy(name, top, tree); err != nil {
			return err
		}
	}
	return nil
}

func (b *builder) pathInCopy(path, top, tree string) (string, error) {
	if real, err := filepath.EvalSymlinks(path); err == nil { // as git reports top
		path = real
	}
	relative, err := filepath.Rel(top, path)
	if err != nil || !filepath.IsLocal(relative) {
		return "", advice.Refuse("cannot build the revision %s: %s is outside the repository %s", b.Revision, path, top).
			Try("run capsize in your server's repository, or use go run -C DIRECTORY")
	}

	moved := filepath.Join(tree, relative)
	if _, err := os.Stat(moved); err != nil {
		return "", advice.Refuse("the revision %s does not have %s", b.Revision, relative).
			Try("commit the server's package, or choose a revision that has it")
	}
	return moved, nil
}
