package inputfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestAFileIsReadUpToItsLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if _, err := Read(path, 4); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without the file, got %v", err)
	}
	if err := os.WriteFile(path, []byte("four"), 0o644); err != nil {
		t.Fatal(err)
	}
	if content, err := Read(path, 4); string(content) != "four" || err != nil {
		t.Errorf("at the limit, got %q, %v", content, err)
	}
	if _, err := Read(path, 3); !errors.Is(err, TooLargeError{Size: 4, limit: 3}) {
		t.Errorf("beyond the limit, got %v", err)
	}
}

func TestAnEndlessFileIsRefused(t *testing.T) {
	_, err := Read("/dev/zero", 3)
	if errors.Is(err, fs.ErrNotExist) {
		t.Skip("this system has no /dev/zero")
	}
	if !errors.Is(err, TooLargeError{limit: 3}) {
		t.Errorf("got %v", err)
	}
}
