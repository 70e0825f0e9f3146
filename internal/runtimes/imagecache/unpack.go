package imagecache

import (
	"archive/tar"
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
)

// maxSize limits the layers of an image, in bytes. A small download can unpack to any size. Tests lower it.
var maxSize int64 = 16 << 30

// entryCost is what an entry counts towards maxSize besides its content.
const entryCost = 4096

func errTooLarge() error {
	return fmt.Errorf("the image has more than %d MB, which is the limit outside containers", maxSize>>20)
}

// unpack fills the directory of an image. The result depends on neither the user, the umask nor the time.
func (f fetcher) unpack(ctx context.Context, image v1.Image, name, dir string) error {
	config, err := image.ConfigFile()
	if err != nil {
		return fmt.Errorf("cannot read the configuration of the image %s: %w", name, err)
	}
	if config.OS != "linux" || config.Architecture != runtime.GOARCH {
		return advice.Refuse("the image %s is for %s/%s, but this machine is linux/%s", name, config.OS, config.Architecture, runtime.GOARCH).
			Try("use an image for this machine, or run it in containers")
	}

	t, err := newTree(filepath.Join(dir, project.ImageFiles))
	if err != nil {
		return err
	}
	defer func() { _ = t.root.Close() }()
	err = t.applyAll(ctx, image, config.RootFS.DiffIDs, func(detail string) { f.progress("unpacking " + name + " (" + detail + ")") })
	if err != nil {
		return fmt.Errorf("cannot unpack the image %s: %w", name, err)
	}

	converted := Convert(config.Config)
	for _, volume := range converted.Volumes {
		resolved, _ := rootfs.Resolve(t.root.Name(), volume) // mounting it reports a loop
		converted.VolumeOwner = cmp.Or(converted.VolumeOwner, t.owners[resolved])
	}
	text, _ := json.Marshal(converted) // it has only texts and numbers
	return os.WriteFile(filepath.Join(dir, project.ImageConfig), text, 0o644)
}

// tree is an image that is being unpacked. Its paths are absolute ones of the image, and their parents have no links.
type tree struct {
	root    *os.Root
	owners  map[string]int  // of the directories, according to the layers
	inLayer map[string]bool // the paths of the current layer, and their parents
	size    int64
}

func newTree(dir string) (*tree, error) {
	if err := errors.Join(os.Mkdir(dir, 0o755), os.Chmod(dir, 0o755)); err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	return &tree{root: root, owners: map[string]int{}}, err
}

func (t *tree) applyAll(ctx context.Context, image v1.Image, digests []v1.Hash, progress func(string)) error {
	layers, err := image.Layers()
	if err != nil {
		return err
	}
	if len(layers) != len(digests) {
		return errors.New("its layers do not match its configuration")
	}
	for i, layer := range layers {
		report := func(read int64) { progress(fmt.Sprintf("layer %d of %d, %d MB", i+1, len(layers), read>>20)) }
		if err := t.apply(layer, digests[i], &meter{ctx: ctx, report: report}); err != nil {
			return fmt.Errorf("layer %d: %w", i+1, err)
		}
	}

	for _, dir := range rootfs.SystemDirs {
		if err := cmp.Or(t.root.RemoveAll("."+dir), t.makeDir(dir)); err != nil {
			return err
		}
	}
	return nil
}

// meter counts the bytes of a layer, and ends the reading when there are too many or ctx has ended.
type meter struct {
	ctx    context.Context
	report func(read int64)
	read   int64
}

func (m *meter) Write(data []byte) (int, error) {
	const reportInterval = 50 << 20

	before := m.read
	m.read += int64(len(data))
	if before == 0 || before/reportInterval != m.read/reportInterval {
		m.report(m.read)
	}
	if m.read > maxSize {
		return 0, errTooLarge()
	}
	return len(data), m.ctx.Err()
}

func (t *tree) apply(layer v1.Layer, wanted v1.Hash, m *meter) error {
	content, err := layer.Uncompressed()
	if err != nil {
		return err
	}
	defer func() { _ = content.Close() }()

	t.inLayer = map[string]bool{}
	hash := sha256.New()
	stream := bufio.NewReaderSize(io.TeeReader(content, io.MultiWriter(hash, m)), 1<<20)
	for archive := tar.NewReader(stream); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) { // no path can leave the tree
			return err
		}
		if err := t.add(header, archive); err != nil {
			return fmt.Errorf("%q: %w", header.Name, err)
		}
	}

	if _, err := io.Copy(io.Discard, stream); err != nil {
		return err
	}
	if fmt.Sprintf("%x", hash.Sum(nil)) != wanted.Hex {
		return errors.New("its content does not match its digest")
	}
	return nil
}

// locate resolves all elements of a path except the last.
func (t *tree) locate(name string) (string, error) {
	dir, base := path.Split(path.Clean("/" + name))
	dir, err := rootfs.Resolve(t.root.Name(), dir)
	return path.Join(dir, base), err
}

func (t *tree) add(h *tar.Header, content io.Reader) error {
	if h.Size > maxSize-t.size-entryCost {
		return errTooLarge()
	}
	t.size += entryCost + h.Size

	name, err := t.locate(h.Name)
	if err != nil || name == "/" {
		return err
	}
	if hidden, isWhiteout := strings.CutPrefix(path.Base(name), ".wh."); isWhiteout {
		return t.whiteOut(path.Dir(name), hidden)
	}
	for p := name; p != "/" && !t.inLayer[p]; p = path.Dir(p) {
		t.inLayer[p] = true
	}

	// The only user owns everything, and must be able to do what root could.
	mode := h.FileInfo().Mode() & (fs.ModePerm | fs.ModeSticky)
	if h.Typeflag == tar.TypeDir {
		t.owners[name] = h.Uid
		return cmp.Or(t.makeDir(name), t.root.Chmod("."+name, mode|0o700))
	}
	if err := cmp.Or(t.makeDir(path.Dir(name)), t.root.RemoveAll("."+name)); err != nil {
		return err
	}

	switch h.Typeflag {
	case tar.TypeSymlink:
		return t.root.Symlink(h.Linkname, "."+name)
	case tar.TypeLink:
		target, err := t.locate(h.Linkname)
		if err != nil {
			return err
		}
		return t.root.Link("."+target, "."+name)
	case tar.TypeReg, tar.TypeGNUSparse:
		return t.writeFile(name, content, mode|0o600, h.ModTime)
	case tar.TypeFifo:
		return cmp.Or(makeNamedPipe(t.root, "."+name), t.root.Chmod("."+name, mode|0o600))
	}
	return nil // a device
}

// writeFile keeps the modification time, which Python and Java compare with their caches. A simulation knows an unmodified file by its
// time being a whole second.
func (t *tree) writeFile(name string, content io.Reader, mode fs.FileMode, modified time.Time) error {
	file, err := t.root.OpenFile("."+name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	modified = time.Unix(max(modified.Unix(), 1), 0)
	return errors.Join(err, file.Chmod(mode), file.Close(), t.root.Chtimes("."+name, modified, modified))
}

// makeDir creates a directory and its parents, in place of anything else.
func (t *tree) makeDir(name string) error {
	if info, err := t.root.Lstat("." + name); name == "/" || err == nil && info.IsDir() {
		return nil
	}
	if err := t.makeDir(path.Dir(name)); err != nil {
		return err
	}
	return cmp.Or(t.root.RemoveAll("."+name), t.root.Mkdir("."+name, 0o755), t.root.Chmod("."+name, 0o755))
}

// whiteOut removes an entry of a directory, or all of them, as far as they come from earlier layers.
func (t *tree) whiteOut(dir, hidden string) error {
	switch hidden {
	case ".wh..opq":
		return t.hideBelow(dir)
	case "", ".", "..":
		return errors.New("invalid whiteout")
	}
	return t.hide(path.Join(dir, hidden))
}

func (t *tree) hide(name string) error {
	if t.inLayer[name] {
		return t.hideBelow(name)
	}
	return t.root.RemoveAll("." + name)
}

func (t *tree) hideBelow(dir string) error {
	if info, err := t.root.Lstat("." + dir); err != nil || !info.IsDir() {
		return nil
	}
	entries, err := fs.ReadDir(t.root.FS(), path.Join(".", dir))
	for _, entry := range entries {
		err = cmp.Or(err, t.hide(path.Join(dir, entry.Name())))
	}
	return err
}
