package tidy

import (
	"go/ast"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// order lists the products from the bottom up. A package may import its own product and those before it. A directory
// belongs to the product with the longest matching path.
var order = [][]string{
	{".", "internal/text", "internal/host", "internal/contract", "harness/history"},
	{"internal/node"},
	{"harness/consistency"},
	{"harness/record"},
	{"internal/judge"},
	{"internal/owntests"},
	{"internal/scenario"},
	{"harness"},
	{"checkers"},
	{"workloads"},
	{"nemesis"},
	{"targets/local"},
	{"targets/nodes"},
	{"internal/runtimes"},
	{"internal/simulation"},
	{"targets/virtual"},
	{"targets/containers"},
	{"internal/datastore"},
	{"harness/plans"},
	{"internal/clients"},
	{"internal/compose"},
	{"targets"},
	{"internal/report"},
	{"internal/series"},
	{"internal/debug"},
	{"internal/nightly"},
	{"internal/compare"},
	{"harness/harnesstest"},
	{"cmd"},
}

// againstTheOrder has the remaining imports of a later product. Never add one: move what both need to a lower product.
var againstTheOrder = []dependency{
	{"harness/plans", "internal/compose"},
	{"harness/plans", "internal/nightly/nights"},
	{"harness/record", "internal/judge/impact"},
	{"harness/record", "internal/judge/recovery"},
	{"internal/clients", "internal/compose/checks"},
	{"internal/debug/repro", "internal/nightly/nights"},
	{"internal/owntests/sdk", "harness"},
	{"internal/report/comparereport", "internal/compare/correctness"},
	{"internal/report/figure", "internal/debug/messages"},
	{"internal/report/figure", "internal/debug/why"},
	{"internal/report/runreport", "internal/compare/correctness"},
	{"internal/report/runreport", "internal/debug/why"},
	{"internal/report/seriesreport", "internal/nightly/nights"},
	{"internal/runtimes/gobuild", "internal/simulation/guest"},
	{"internal/series/records", "internal/nightly/nightdir"},
	{"internal/series/records", "internal/nightly/nights"},
	{"internal/series/runner", "internal/nightly/nights"},
	{"targets/nodes", "internal/datastore/catchup"},
	{"targets/nodes", "internal/datastore/httpcall"},
	{"targets/nodes", "internal/datastore/product"},
	{"targets/nodes", "internal/runtimes/agent"},
	{"targets/nodes", "internal/runtimes/injector"},
}

// maxAgainstTheOrder is the length of that list. Lower it whenever the list shrinks.
const maxAgainstTheOrder = 22

// dependency is an import between two of the module's directories.
type dependency struct{ from, to string }

// rankOf returns the position of a directory's product in the order, or -1.
func rankOf(dir string) int {
	for path := dir; ; path = path[:strings.LastIndex(path, "/")] {
		rank := slices.IndexFunc(order, func(product []string) bool { return slices.Contains(product, path) })
		if rank >= 0 || !strings.Contains(path, "/") {
			return rank
		}
	}
}

// isTestSupport reports whether a directory serves only capsize's own tests, which may import everything.
func isTestSupport(dir string) bool {
	isInternal := strings.Contains(dir, "internal/")
	return strings.HasPrefix(dir, "internal/testing") || isInternal && strings.HasSuffix(dir, "test") && !isCommand(dir)
}

// isCommand is true for the package behind "capsize export --to go", whose name only looks like that of test support.
func isCommand(dir string) bool { return dir == "internal/debug/gotest" }

func TestProductsImportOnlyEarlierProducts(t *testing.T) {
	found := map[dependency]bool{}
	eachFile(t, func(dir, path string, file *ast.File) {
		if strings.HasSuffix(path, "_test.go") || isTestSupport(dir) {
			return
		}
		if rankOf(dir) < 0 {
			t.Errorf("%s belongs to no product; move it into one, or add its product to the order", path)
			return
		}
		for _, imported := range ownImports(t, file) {
			isForTests := isTestSupport(imported) && !strings.Contains(dir, "test") && !strings.HasPrefix(dir, "cmd/capsize/")
			if rankOf(imported) > rankOf(dir) || isForTests {
				found[dependency{dir, imported}] = true
			}
		}
	})

	for d := range found {
		if !slices.Contains(againstTheOrder, d) {
			t.Errorf("%s imports %s, which is later in the order; move what both need to a lower product", d.from, d.to)
		}
	}
	for _, d := range againstTheOrder {
		if !found[d] {
			t.Errorf("%s no longer imports %s; remove the exception, and lower maxAgainstTheOrder", d.from, d.to)
		}
	}
	if len(againstTheOrder) != maxAgainstTheOrder {
		t.Errorf("there are %d exceptions instead of %d; the list may only shrink", len(againstTheOrder), maxAgainstTheOrder)
	}
}

func TestADirectoryBelongsToItsNearestProduct(t *testing.T) {
	ascending := []string{"harness/history", "harness/gen", "targets/nodes", "targets/etcd", "cmd/cli/internal/browse"}
	for i, dir := range ascending[1:] {
		if lower := ascending[i]; rankOf(lower) >= rankOf(dir) {
			t.Errorf("%s has the rank %d, and %s has %d", lower, rankOf(lower), dir, rankOf(dir))
		}
	}
	if rank := rankOf("internal/new/part"); rank != -1 {
		t.Errorf("an unknown product has the rank %d", rank)
	}
}

// ownImports returns the directories of the module that a file imports.
func ownImports(t *testing.T, file *ast.File) []string {
	t.Helper()
	var dirs []string
	for _, spec := range file.Imports {
		imported, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			t.Fatal(err)
		}
		if dir, isOwn := strings.CutPrefix(imported, module+"/"); isOwn {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

func TestTheTourOfAProductNamesItsPackages(t *testing.T) {
	products, err := filepath.Glob(filepath.Join(repositoryRoot, "internal", "*"))
	if err != nil || len(products) == 0 {
		t.Fatalf("found no product (%v)", err)
	}
	for _, product := range products {
		tour, err := os.ReadFile(filepath.Join(product, "doc.go"))
		if err != nil {
			t.Errorf("each product needs a tour of its flow: %v", err)
			continue
		}
		entries, err := os.ReadDir(product)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range entries {
			isPackage := entry.IsDir() && entry.Name() != "testdata"
			if isPackage && !regexp.MustCompile(`\b`+entry.Name()+`\b`).Match(tour) {
				t.Errorf("internal/%s/doc.go does not mention %s", filepath.Base(product), entry.Name())
			}
		}
	}
}
