package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayKnowWorkloadNames has the beginnings of the paths of files that may choose by a workload's name.
var mayKnowWorkloadNames = []string{
	"workloads/",
	"harness/plans/maelstrom.go", // translates the names that Maelstrom's users type
	"targets/program/examples/",  // servers, which take the name as an argument
}

// workloadName matches the expressions that by convention hold the name of a workload or of its checker.
var workloadName = regexp.MustCompile(`(?i)(workload(name)?(\(\))?(\.name)?|checker\.name\(\)|^w\.name)$`)

func TestNoCodeChoosesByTheNameOfAWorkload(t *testing.T) {
	folders := map[string][]*ast.File{}
	positions := token.NewFileSet()
	eachFile(t, func(folder, path string, _ *ast.File) {
		if beginsWithAny(path, mayKnowWorkloadNames) || strings.HasSuffix(path, "_test.go") {
			return
		}
		file, err := parser.ParseFile(positions, filepath.Join("..", "..", "..", path), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		folders[folder] = append(folders[folder], file)
	})

	for _, files := range folders {
		for _, use := range choicesByWorkloadName(files) {
			t.Errorf("%s: the code depends on the name in %s; read a field of harness.Workload instead",
				positions.Position(use.Pos()), types.ExprString(use))
		}
	}
}

func TestChoicesByTheNameOfAWorkloadAreDetected(t *testing.T) {
	const declarations = `package p; const list = "append"; var eventual = []string{"g-set"}; var byName = map[string]int{"set": 1}`
	for statement, isOffender := range map[string]bool{
		`_ = t.plan.Workload == "fenced-lock"`:             true,
		`_ = "bank" != s.checker.Name()`:                   true,
		`_ = test.Workload.Name == list`:                   true,
		`_ = w.Name == "append"`:                           true,
		`_ = p.WorkloadName() == "broadcast"`:              true,
		`switch n.Cluster().Workload().Name { case "a": }`: true,
		`_ = slices.Contains(eventual, workload)`:          true,
		`_ = strings.HasSuffix(info.Workload, "queue")`:    true,
		`_ = byName[p.Workload]`:                           true,
		`_ = p.Workload == ""`:                             false,
		`_ = p.Workload == wanted.Workload`:                false,
		`_ = slices.Contains(served, w.Name)`:              false,
		`_ = w.Datatype == "list"`:                         false,
		`r.Workload = "register"`:                          false,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", declarations+"; func f() { "+statement+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		if found := len(choicesByWorkloadName([]*ast.File{file})) > 0; found != isOffender {
			t.Errorf("%s: detected is %v, want %v", statement, found, isOffender)
		}
	}
}

// choicesByWorkloadName returns the names of workloads that the files of a package compare with fixed text, or look up in a fixed table.
func choicesByWorkloadName(files []*ast.File) []ast.Expr {
	fixed := fixedTextsOf(files)
	var found []ast.Expr
	compare := func(operands ...ast.Expr) {
		name := slices.IndexFunc(operands, func(e ast.Expr) bool { return workloadName.MatchString(types.ExprString(e)) })
		if name >= 0 && slices.ContainsFunc(slices.Concat(operands[:name], operands[name+1:]), fixed.has) {
			found = append(found, operands[name])
		}
	}

	for _, file := range files {
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.BinaryExpr:
				if n.Op == token.EQL || n.Op == token.NEQ {
					compare(n.X, n.Y)
				}
			case *ast.IndexExpr:
				compare(n.X, n.Index)
			case *ast.CallExpr:
				if textSearch.MatchString(types.ExprString(n.Fun)) {
					compare(n.Args...)
				}
			case *ast.SwitchStmt:
				if n.Tag == nil {
					continue
				}
				for _, clause := range n.Body.List {
					compare(append([]ast.Expr{n.Tag}, clause.(*ast.CaseClause).List...)...)
				}
			}
		}
	}
	return found
}

// textSearch matches the functions that look for one text in another, or in a list.
var textSearch = regexp.MustCompile(`^(slices|strings)\.(Contains|Index|Has|Cut|EqualFold)`)

// fixedTexts is the set of a package's constants and variables whose values are literal texts, or tables of them.
type fixedTexts map[string]bool

func fixedTextsOf(files []*ast.File) fixedTexts {
	fixed := fixedTexts{}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok {
				for i, value := range spec.Values {
					fixed[spec.Names[i].Name] = fixed[spec.Names[i].Name] || fixed.has(value)
				}
			}
		}
	}
	return fixed
}

func (f fixedTexts) has(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.BasicLit:
		return e.Kind == token.STRING && e.Value != `""`
	case *ast.Ident:
		return f[e.Name]
	case *ast.KeyValueExpr:
		return f.has(e.Key)
	case *ast.CompositeLit:
		return slices.ContainsFunc(e.Elts, f.has)
	}
	return false
}
