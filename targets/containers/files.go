package containers

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"
	"github.com/moby/sys/user"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// This file reads and changes the files of containers, which need not be running.

// writeFiles creates the files of a process. Each is extracted at the mount that holds it, because Podman looks only at the destination
// of an archive, and would otherwise put the file below the mount.
func (d *docker) writeFiles(ctx context.Context, id string, mounts []mount.Mount, p nodes.Process) error {
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		dir := "/"
		for _, m := range mounts {
			if strings.HasPrefix(name, m.Target+"/") && len(m.Target) >= len(dir) {
				dir = m.Target + "/"
			}
		}
		header := &tar.Header{Name: strings.TrimPrefix(name, dir), Mode: int64(cmp.Or(p.FileMode, 0o666)), Size: int64(len(p.Files[name]))}
		if err := d.extract(ctx, id, dir, header, p.Files[name]); err != nil {
			return fmt.Errorf("cannot write %s: %w", name, err)
		}
	}
	return nil
}

// writeInlineFiles creates the configs and secrets of a project's container that are not mounted.
func (d *docker) writeInlineFiles(ctx context.Context, node, id string) error {
	for _, m := range d.storage.Mounts[node] {
		if !d.Spec.Project.Container(node).IsWrittenToLayer(m) {
			continue
		}
		file := m.Store
		header := &tar.Header{Name: m.Target[1:], Mode: int64(file.Mode.Perm()), Uid: file.UID, Gid: file.GID, Size: int64(len(file.Content))}
		if err := d.extract(ctx, id, "/", header, file.Content); err != nil {
			return fmt.Errorf("cannot write %s: %w", m.Target, err)
		}
	}
	return nil
}

// extract creates one entry in a directory of a container.
func (d *docker) extract(ctx context.Context, id, dir string, header *tar.Header, content string) error {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := w.WriteHeader(header); err != nil {
		return err
	}
	_, err := io.WriteString(w, content)
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	_, err = d.conn.docker.CopyToContainer(ctx, id, client.CopyToContainerOptions{DestinationPath: dir, Content: &archive})
	return err
}

// adoptDataDirs gives each [project.DataDir] that the image lacks to the user who would have created it, because PostgreSQL refuses a
// directory of another user.
func (d *docker) adoptDataDirs(ctx context.Context, node, id string) error {
	for _, m := range d.storage.Mounts[node] {
		if m.Store.Kind != project.DataDir || path.Dir(m.Target) == "/" {
			continue
		}
		own, err := d.headerOf(ctx, id, m.Target)
		if err != nil {
			return err
		}
		if isFromImage := own.Uid != 0 || own.FileInfo().Mode().Perm() != m.Store.Mode; isFromImage {
			continue
		}
		creator, err := d.creatorOf(ctx, id, m.Target)
		if err != nil {
			return err
		}
		if creator.Uid == 0 {
			continue
		}

		header := &tar.Header{Typeflag: tar.TypeDir, Name: path.Base(m.Target), Mode: 0o700, Uid: creator.Uid, Gid: creator.Gid}
		if err := d.extract(ctx, id, path.Dir(m.Target), header, ""); err != nil {
			return fmt.Errorf("cannot set the owner of %s: %w", m.Target, err)
		}
	}
	return nil
}

// creatorOf returns the container's user. If that is root, the entrypoint may switch users, so it returns the owner of the parent directory.
func (d *docker) creatorOf(ctx context.Context, id, dir string) (*user.ExecUser, error) {
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return nil, err
	}
	passwd, _ := d.readFile(ctx, id, "/etc/passwd") // a numeric user needs neither file
	group, _ := d.readFile(ctx, id, "/etc/group")
	found, err := user.GetExecUser(seen.Container.Config.User, nil, bytes.NewReader(passwd), bytes.NewReader(group))
	if err != nil || found.Uid != 0 {
		return found, err
	}

	parent, err := d.headerOf(ctx, id, path.Dir(dir))
	if err != nil {
		return nil, err
	}
	return &user.ExecUser{Uid: parent.Uid, Gid: parent.Gid}, nil
}

// maxFileSize is how much of a file ReadFile returns.
const maxFileSize = 1 << 20

// ReadFile returns a file in the container of a process.
func (d *docker) ReadFile(ctx context.Context, node, process, name string) ([]byte, error) {
	return d.readFile(ctx, d.name(node)+d.processSeparator()+process, name)
}

func (d *docker) readFile(ctx context.Context, id, name string) ([]byte, error) {
	archive, err := d.conn.docker.CopyFromContainer(ctx, id, client.CopyFromContainerOptions{SourcePath: name})
	if errdefs.IsNotFound(err) {
		return nil, fs.ErrNotExist
	} else if err != nil {
		return nil, err
	}
	defer func() { _ = archive.Content.Close() }()

	files := tar.NewReader(archive.Content)
	header, err := files.Next()
	if err != nil {
		return nil, err
	}
	if header.Typeflag != tar.TypeReg {
		return nil, errors.New("it is a directory or a link")
	}
	return io.ReadAll(io.LimitReader(files, maxFileSize))
}

// headerOf describes a directory of a container. The engine tells its owner only in an archive.
func (d *docker) headerOf(ctx context.Context, id, dir string) (*tar.Header, error) {
	archive, err := d.conn.docker.CopyFromContainer(ctx, id, client.CopyFromContainerOptions{SourcePath: dir})
	if err != nil {
		return nil, fmt.Errorf("cannot read the owner of %s: %w", dir, err)
	}
	defer func() { _ = archive.Content.Close() }()
	return tar.NewReader(archive.Content).Next()
}
