package tidy

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestTheDocOfHarnessQuotesATestedExample(t *testing.T) {
	read := func(path string) string {
		content, err := os.ReadFile(repositoryRoot + path)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	withoutLayout := func(code string) string { return strings.Join(strings.Fields(strings.ReplaceAll(code, "//", "")), " ") }

	quoted := regexp.MustCompile(`(?m)(^//\t.*\n)+`).FindString(read("/harness/doc.go"))
	if !strings.Contains(quoted, "harness.Run(") {
		t.Fatalf("the first code in harness/doc.go must call harness.Run, but it is:\n%s", quoted)
	}
	if !strings.Contains(withoutLayout(read("/harness/harnesstest/example_test.go")), withoutLayout(quoted)) {
		t.Errorf("harness/harnesstest/example_test.go lacks this code of harness/doc.go:\n%s", quoted)
	}
}
