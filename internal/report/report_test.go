package report

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/report/comparereport"
	"github.com/capsize-dev/capsize/internal/report/figure"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/report/seriesreport"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// TestNoUnescapedHTML: the package must not use the types that turn off the escaping of html/template.
func TestNoUnescapedHTML(t *testing.T) {
	public, _ := filepath.Glob("*.go") // the patterns are valid
	internal, _ := filepath.Glob("internal/*/*.go")
	if len(public) == 0 || len(internal) < 10 {
		t.Fatalf("found only %d and %d sources", len(public), len(internal))
	}
	trusted := regexp.MustCompile(`template\.(HTML|HTMLAttr|JS|JSStr|CSS|URL|Srcset)\b|"text/template"`)
	for _, path := range append(public, internal...) {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for n, line := range strings.Split(string(text), "\n") {
			if trusted.MatchString(line) && !strings.Contains(line, "//") && path != "report_test.go" {
				t.Errorf("%s:%d trusts a string: %s", path, n+1, line)
			}
		}
	}
}

// TestTheCommentOfAnAliasNamesEveryMember: go doc does not follow an alias, so its comment is all that a reader sees of the type.
func TestTheCommentOfAnAliasNamesEveryMember(t *testing.T) {
	examples := map[string]any{}
	for _, example := range []any{
		new(comparereport.Bug), new(runreport.Calls), new(runreport.Change), new(comparereport.Choice), new(comparereport.Compared), new(comparereport.Comparison), new(comparereport.Cost), new(figure.Input), new(layout.Outcome), new(runreport.Reading),
		new(seriesreport.Run), new(seriesreport.Runs), new(comparereport.Search), new(layout.TextOptions), new(comparereport.Trial), new(layout.Wording),
	} {
		examples[reflect.TypeOf(example).Elem().Name()] = example
	}

	comments := aliasComments(t)
	if len(comments) != len(examples) {
		t.Fatalf("the package has %d aliases, but this test knows %d", len(comments), len(examples))
	}
	for name, comment := range comments {
		for _, member := range membersOf(reflect.TypeOf(examples[name])) {
			if !regexp.MustCompile(`\b` + member + `\b`).MatchString(comment) {
				t.Errorf("the comment of %s does not name %s", name, member)
			}
		}
	}
}

// aliasComments returns the comments of the package's aliases, by their names.
func aliasComments(t *testing.T) map[string]string {
	t.Helper()
	comments := map[string]string{}
	sources, _ := filepath.Glob("*.go") // the pattern is valid
	for _, path := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, declaration := range file.Decls {
			group, isGroup := declaration.(*ast.GenDecl)
			if !isGroup || group.Tok != token.TYPE {
				continue
			}
			if spec := group.Specs[0].(*ast.TypeSpec); spec.Assign.IsValid() {
				comments[spec.Name.Name] = group.Doc.Text()
			}
		}
	}
	return comments
}

// membersOf returns the exported fields and methods of a type, given a pointer to it.
func membersOf(pointer reflect.Type) (names []string) {
	withMethods := pointer
	switch named := pointer.Elem(); named.Kind() {
	case reflect.Interface:
		withMethods = named
	case reflect.Struct:
		for field := range named.Fields() {
			if field.IsExported() {
				names = append(names, field.Name)
			}
		}
	}
	for method := range withMethods.Methods() {
		names = append(names, method.Name)
	}
	return names
}

func TestMain(m *testing.M) { testtier.Compute(m) }
