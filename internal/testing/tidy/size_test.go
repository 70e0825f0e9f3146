package tidy

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Limits in bytes. Every user downloads the module, and every clone keeps each version of each file.
const (
	maxModuleZip   = 6_000_000
	maxFile        = 300_000
	maxGalleryFile = 2_000_000
	maxGallery     = 25_000_000
)

const maxGalleryFiles = 1000

const (
	repositoryRoot = "../../.."
	galleryDir     = "results/gallery/"
)

// outsideModule has the directories of recorded results, of test applications and of the manual, each of which has a go.mod.
var outsideModule = []string{
	galleryDir, "cmd/cli/testdata/released/", "cmd/capsize/internal/same/testdata/", "docs/",
	"cmd/capsize/internal/applications/testdata/", "cmd/capsize/internal/compose/testdata/", "checkers/testdata/",
	"internal/report/runreport/testdata/", "cmd/cli/testdata/script/",
}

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

// TestModuleZipIsSmall compresses the files as the go command does.
func TestModuleZipIsSmall(t *testing.T) {
	if testing.Short() {
		t.Skip("compresses the whole module")
	}
	const prefix = module + "@v0.0.0-20260101000000-000000000000/" // each name is stored twice, so its length matters
	var compressed bytes.Buffer
	archive := zip.NewWriter(&compressed)
	eachTrackedFile(t, func(path string, content []byte) {
		if slices.ContainsFunc(outsideModule, func(dir string) bool { return strings.HasPrefix(path, dir) }) {
			return
		}
		file, err := archive.Create(prefix + path)
		if err == nil {
			_, err = file.Write(content)
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}

	for _, dir := range outsideModule {
		if _, err := os.Stat(filepath.Join(repositoryRoot, dir, "go.mod")); err != nil {
			t.Errorf("%sgo.mod is missing; it keeps that directory out of the module", dir)
		}
	}
	t.Logf("the module zip has %d bytes", compressed.Len())
	if compressed.Len() > maxModuleZip {
		t.Errorf("the limit is %d bytes; shorten the test data, or move recorded runs to %s", maxModuleZip, galleryDir)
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
