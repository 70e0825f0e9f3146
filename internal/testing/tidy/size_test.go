package tidy

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Limits in bytes. Every clone keeps each version of each file.
const (
	maxFile        = 300_000
	maxGalleryFile = 2_000_000
	maxGallery     = 25_000_000
)

const maxGalleryFiles = 1000

const (
	repositoryRoot = "../../.."
	galleryDir     = "results/gallery/"
)

// compiledMagics begin the files of compiled code: ELF, Mach-O, universal Mach-O or Java classes, PE, WebAssembly and ar archives.
var compiledMagics = []string{"\x7fELF", "\xcf\xfa\xed\xfe", "\xce\xfa\xed\xfe", "\xca\xfe\xba\xbe", "MZ", "\x00asm", "!<arch>\n"}

func checkCommittable(path string, content []byte) error {
	for _, magic := range compiledMagics {
		if bytes.HasPrefix(content, []byte(magic)) {
			return fmt.Errorf("%s is compiled code, which nobody can review; build it from source, and run: git rm --cached %[1]s", path)
		}
	}
	limit := maxFile
	if strings.HasPrefix(path, galleryDir) {
		limit = maxGalleryFile
	}
	if len(content) > limit {
		return fmt.Errorf("%s has %d bytes, and the limit is %d; shorten it, or let a test generate it", path, len(content), limit)
	}
	return nil
}

func TestNoExecutableOrLargeFileIsCommitted(t *testing.T) {
	eachTrackedFile(t, func(path string, content []byte) {
		if err := checkCommittable(path, content); err != nil {
			t.Error(err)
		}
	})
}

func TestExecutablesAndLargeFilesAreDetected(t *testing.T) {
	self, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	for path, content := range map[string][]byte{
		"executable":         self[:100],
		"large":              make([]byte, maxFile+1),
		galleryDir + "large": make([]byte, maxGalleryFile+1),
	} {
		if checkCommittable(path, content) == nil {
			t.Errorf("%s was accepted", path)
		}
	}
}

func TestGalleryIsSmall(t *testing.T) {
	size, files := 0, 0
	eachTrackedFile(t, func(path string, content []byte) {
		if strings.HasPrefix(path, galleryDir) {
			size += len(content)
			files++
		}
	})
	if size > maxGallery || files > maxGalleryFiles {
		t.Errorf("the gallery has %d bytes in %d files, and the limits are %d and %d", size, files, maxGallery, maxGalleryFiles)
	}
}

// eachTrackedFile reads every file that is committed or staged.
func eachTrackedFile(t *testing.T, visit func(path string, content []byte)) {
	t.Helper()
	if _, err := os.Stat(filepath.Join(repositoryRoot, ".git")); err != nil {
		t.Skip("this test needs a clone of the repository")
	}
	root, err := filepath.Abs(repositoryRoot)
	if err != nil {
		t.Fatal(err)
	}
	// CI runs as root in the clone of a user.
	cmd := exec.CommandContext(t.Context(), "git", "-c", "safe.directory="+filepath.ToSlash(root), "-C", root, "ls-files", "-z")
	cmd.Stderr = t.Output()
	listed, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}

	for path := range strings.SplitSeq(strings.TrimSuffix(string(listed), "\x00"), "\x00") {
		_, _ = os.Stat(filepath.Join(root, filepath.Dir(path))) // so that a new file invalidates the cached result of "go test"
		content, err := os.ReadFile(filepath.Join(root, path))
		if errors.Is(err, fs.ErrNotExist) {
			continue // its removal is not staged yet
		}
		if err != nil {
			t.Fatal(err)
		}
		visit(path, content)
	}
}
