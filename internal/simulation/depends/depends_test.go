package depends

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestChangedNamesWhatHasChanged(t *testing.T) {
	dir := t.TempDir()
	library := filepath.Join(dir, "library")
	write := func(path string, content []byte) {
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want := func(r Record, message string) {
		t.Helper()
		encoded, _ := json.Marshal(r)
		write(filepath.Join(dir, File), encoded)
		if got := fmt.Sprint(Changed(dir)); got != message {
			t.Errorf("got  %s\nwant %s", got, message)
		}
	}

	if err := Changed(dir); err != nil {
		t.Errorf("a run without a record: %v", err)
	}
	write(library, []byte("1.0"))
	record := Of([]string{library})
	want(record, "<nil>")

	write(library, []byte("1.0.1"))
	want(record, fmt.Sprintf("%q has changed since the run was recorded", library))

	record.Processor = "old"
	record.Kernel = "4.0"
	want(record, fmt.Sprintf(`the processor (it was "old"), the kernel (it was "4.0") and %q have changed since the run was recorded`, library))
}
