package plankey

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestTheManualListsTheHarmlessVariables(t *testing.T) {
	testtier.Checkout(t, "../../..")
	page, err := os.ReadFile("../../../docs/plans.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "| for | variables |")
	var listed []string
	for _, match := range regexp.MustCompile("`([A-Z_]+)`").FindAllStringSubmatch(table, -1) {
		listed = append(listed, match[1])
	}
	slices.Sort(listed)
	if want := slices.Sorted(slices.Values(harmlessVariables)); !slices.Equal(listed, want) {
		t.Errorf("docs/plans.md lists %q, want %q", listed, want)
	}
}
