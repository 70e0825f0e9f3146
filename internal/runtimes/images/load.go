package images

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/host/filelock"
	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
)

// isNotFound reports whether the error says that the object does not exist.
func isNotFound(err error) bool { return cerrdefs.IsNotFound(err) }

// tell reports progress, if progress is not nil.
func tell(progress func(string), format string, args ...any) {
	if progress != nil {
		progress(fmt.Sprintf(format, args...))
	}
}

// The sandbox images, and those of this program, are in this repository. Their tag is the beginning of a hash.
const (
	sandboxRepository = "capsize-sandbox"
	hashDigits        = 12
)

// imageOf returns the image that holds only these files, and creates it if the engine does not have it. Different files
// never share an image, and equal ones always do.
func imageOf(ctx context.Context, e *engine.Engine, files map[string][]byte, progress func(string)) (ref string, err error) {
	hash := sha256.New()
	if err := writeFiles(hash, files); err != nil {
		return "", err
	}
	ref = sandboxRepository + ":" + hex.EncodeToString(hash.Sum(nil))[:hashDigits]

	if _, found, err := local(ctx, e, ref); found || err != nil {
		return ref, err
	}
	unlock := lockImports(ctx)
	defer unlock()
	if _, found, err := local(ctx, e, ref); found || err != nil {
		return ref, err
	}

	tell(progress, "importing %s", ref)
	changes := []string{"LABEL " + imageLabel + "=" + sandboxKind, `ENTRYPOINT ["/capsize"]`, "ENV LD_LIBRARY_PATH=" + libraryFolder}
	if err := load(ctx, e, ref, changes, func(to io.Writer) error { return writeFiles(to, files) }); err != nil {
		return "", err
	}
	_ = removeOld(ctx, e, sandboxKind, 24*time.Hour) // what stays now will go another time
	return ref, nil
}

// lockImports makes this user's processes import one image at a time, so that concurrent runs share one import. Without a cache
// directory, they only repeat each other's work.
func lockImports(ctx context.Context) (unlock func()) {
	cache, err := os.UserCacheDir()
	dir := filepath.Join(cache, "capsize")
	if err != nil || os.MkdirAll(dir, 0o755) != nil {
		return func() {}
	}
	file, err := filelock.Wait(ctx, filepath.Join(dir, "import.lock"), filelock.Exclusive, func() {})
	if err != nil {
		return func() {}
	}
	return func() { _ = file.Close() }
}

// removeOld removes the images of a kind that have reached an age, so that replaced programs do not fill the disk. It does not use the
// engine's prune, which with the containerd image store can break every pull that is in progress.
func removeOld(ctx context.Context, e *engine.Engine, kind string, age time.Duration) error {
	listed, err := e.ImageList(ctx, client.ImageListOptions{Filters: client.Filters{}.Add("label", imageLabel+"="+kind)})
	for _, image := range listed.Items {
		if time.Since(time.Unix(image.Created, 0)) >= age {
			_, _ = e.ImageRemove(ctx, image.ID, client.ImageRemoveOptions{PruneChildren: true}) // it stays if a container uses it
		}
	}
	return err
}

// writeFiles writes programs, the link to the node program and an empty /tmp as a tar. All times are zero, so that equal content
// gives an equal tar.
func writeFiles(to io.Writer, files map[string][]byte) error {
	archive := tar.NewWriter(to)
	if err := archive.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "tmp/", Mode: 0o1777}); err != nil {
		return err
	}
	link := &tar.Header{Typeflag: tar.TypeSymlink, Name: path.Base(nodemain.ContainerPath), Linkname: "capsize", Mode: 0o777}
	if err := archive.WriteHeader(link); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(files[name]))}); err != nil {
			return err
		}
		if _, err := archive.Write(files[name]); err != nil {
			return err
		}
	}
	return archive.Close()
}

// load creates an image from a file system. It uses the import of a tar, which every version of the engine supports.
func load(ctx context.Context, e *engine.Engine, tag string, changes []string, write func(io.Writer) error) error {
	from, to := io.Pipe()
	go func() { to.CloseWithError(write(to)) }()
	defer func() { _ = from.Close() }() // stops the writer if the engine did not read everything
	result, err := e.ImageImport(ctx, client.ImageImportSource{Source: from, SourceName: "-"}, tag,
		client.ImageImportOptions{Changes: changes})
	if err != nil {
		return fmt.Errorf("cannot import the image %s: %w", tag, err)
	}
	if err := read(ctx, result, nil); err != nil {
		return fmt.Errorf("cannot import the image %s: %w", tag, err)
	}
	return nil
}
