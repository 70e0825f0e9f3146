package containers

import (
	"archive/tar"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
)

// WalkImage calls visit for each of some paths of an image that exists, and for all that is below it. The content of a link is its
// destination. The host need not be open.
func (*docker) WalkImage(ctx context.Context, image string, roots []string, visit func(string, fs.FileMode, io.Reader) error) (err error) {
	e, err := engine.Open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = e.Close() }()
	found, err := images.Resolve(ctx, e, image, "", func(string) {}) // the name may be that of an archive
	if err != nil {
		return err
	}

	// The engine shows the files of an image only through a container. This one never starts, and "capsize clean" knows its labels.
	owner := &docker{}
	owner.ID = "files-" + strings.ToLower(rand.Text()[:8])
	config := &container.Config{Image: found.Ref, Entrypoint: []string{"/never"}, NetworkDisabled: true, Labels: owner.labels()}
	detached := context.WithoutCancel(ctx)
	created, err := e.ContainerCreate(detached, client.ContainerCreateOptions{Config: config})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeContainer(detached, e.Client, created.ID)) }()

	for _, root := range roots {
		archive, err := e.CopyFromContainer(ctx, created.ID, client.CopyFromContainerOptions{SourcePath: root})
		if errdefs.IsNotFound(err) {
			continue
		}
		if err != nil {
			return err
		}
		if err := errors.Join(walkArchive(archive.Content, path.Dir(root), visit), archive.Content.Close()); err != nil {
			return err
		}
	}
	return nil
}

func walkArchive(archive io.Reader, dir string, visit func(string, fs.FileMode, io.Reader) error) error {
	for files := tar.NewReader(archive); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var content io.Reader = files
		if header.Typeflag == tar.TypeSymlink {
			content = strings.NewReader(header.Linkname)
		}
		if err := visit(path.Join(dir, header.Name), header.FileInfo().Mode(), content); err != nil {
			return err
		}
	}
}
