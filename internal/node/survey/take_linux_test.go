package survey

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestASurveyListsWhatWasWrittenSinceThePreviousOne(t *testing.T) {
	root := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	var previous Result
	take := func() Result {
		t.Helper()
		result, err := TakeSimulated(root, Request{Disk: "/data", Since: previous.Now, Follow: previous.Paths()})
		if err != nil {
			t.Fatal(err)
		}
		previous = result
		return result
	}

	write("/data/version", "1")
	write("/tmp/pid", "7")
	write("/var/app.py", "pass")
	if first := take(); len(first.Files) > 0 {
		t.Errorf("the first survey lists %q", first.Paths())
	}

	write("/database/journal", "a")
	write("/tmp/lock", "")
	write("/tmp/log", "a")
	write("/var/__pycache__/app.cpython-313.pyc", "a")
	write("/var/__pycache__/sourceless.pyc", "a")
	want := []string{"/database/journal", "/tmp/lock", "/tmp/log", "/var/__pycache__/sourceless.pyc"}
	if second := take(); second.DiskWritten || !slices.Equal(second.Paths(), want) {
		t.Errorf("the second survey is %+v, want an idle disk and %q", second, want)
	}

	write("/data/version", "12")
	if _, err := os.ReadFile(root + "/database/journal"); err != nil {
		t.Fatal(err)
	}
	third := take()
	if !third.DiskWritten || third.DiskBytes != 2 || !slices.Equal(third.Paths(), want) {
		t.Fatalf("the third survey is %+v, want 2 bytes written to the disk and %q", third, want)
	}
	if lock := third.Files[1]; lock.HasData {
		t.Error("an empty file has data")
	}
	if log := third.Files[2]; log.Access == Read {
		t.Error("the survey's own read counts as the server's")
	}
}
