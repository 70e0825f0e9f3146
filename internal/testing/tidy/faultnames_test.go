package tidy

import (
	"fmt"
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

// mayReadFaultNames has the files that may take the name of a fault apart or compare it with a constant, and why.
var mayReadFaultNames = map[string]string{
	"internal/contract/faultname/faultname.go": "it is the parser",
	"internal/contract/faultname/sites.go":     "it is the parser",
	"harness/history/migrations.go":            "it supplies the effects that old records lack",
	"harness/consistency/guarantee.go":         "an exclusion names a kind of fault",
	"internal/judge/facts/losses.go":           "an exclusion names a kind of fault",
	"harness/harnesstest/fault.go":             "it checks that a name can be typed",
	"internal/compare/conditions.go":           "it recognizes the schedule that compare itself has written",
}

func TestOnlyTheParserReadsFaultNames(t *testing.T) {
	needed := map[string]bool{}
	eachFile(t, func(_, path string, _ *ast.File) {
		if strings.HasSuffix(path, "_test.go") {
			return
		}
		for _, place := range faultNameReaders(t, filepath.Join("..", "..", "..", path), nil) {
			needed[path] = true
			if mayReadFaultNames[path] == "" {
				t.Errorf("%s:%s: read the fault's Effects instead, or parse its name with internal/contract/faultname", path, place)
			}
		}
	})
	for path := range mayReadFaultNames {
		if !needed[path] {
			t.Errorf("%s no longer reads the name of a fault: remove its exception", path)
		}
	}
}

func TestReadersOfFaultNamesAreDetected(t *testing.T) {
	for code, want := range map[string]bool{
		`_ = strings.HasPrefix(s.Fault, "wipe")`:                         true,
		`_, _, _ = strings.Cut(clean(f.Fault, 30), ":")`:                 true,
		`_ = strings.Split(n.Faults[0], ":")`:                            true,
		`_ = s.Fault.Name() == "kill:all"`:                               true,
		`name := fault.Name(); _ = name[:4]`:                             true,
		`kind := faultname.Kind(text); switch kind { case "wipe": }`:     true,
		`_ = faultname.Parse(text).Kind != wipeKind`:                     true,
		`_ = slices.Contains(destructiveKinds, faultname.Kind(s.Fault))`: true,
		`_ = destructive[faultname.Kind(s.Fault)]`:                       true,
		`_ = pattern.MatchString(s.Fault)`:                               true,

		`_ = s.Fault == other.Fault || s.Fault == "" || s.Fault == nil`: false,
		`var seen []string; _ = slices.Contains(seen, s.Fault)`:         false,
		`counts := map[string]int{}; counts[faultname.Kind(s.Fault)]++`: false,
		`_ = strings.HasPrefix(s.Detail, "n1") && s.Effects.Restarts`:   false,
		`_ = fmt.Sprintf("%s failed", s.Fault)`:                         false,
	} {
		if found := faultNameReaders(t, "planted.go", "package p; func f() { "+code+" }"); len(found) > 0 != want {
			t.Errorf("in %s, it finds %q", code, found)
		}
	}
}

// faultNameReaders returns the lines of a file at which the name of a fault is taken apart or compared with a constant. The source is
// as for [parser.ParseFile].
func faultNameReaders(t *testing.T, path string, source any) []string {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

	var places []string
	for _, declaration := range file.Decls {
		flow := nameFlow{holdsName: map[string]bool{"fault": true}, isLocal: map[string]bool{}}
		ast.Inspect(declaration, func(n ast.Node) bool {
			if what := flow.misuse(n); what != "" {
				places = append(places, fmt.Sprintf("%d: the name of a fault is %s", files.Position(n.Pos()).Line, what))
			}
			flow.follow(n)
			return true
		})
	}
	return places
}

// nameFlow follows the names of faults through the variables of one declaration. It has no types, so it recognizes a name by its
// origin: a field called Fault or Faults, a variable called fault, or package faultname.
type nameFlow struct {
	holdsName map[string]bool
	isLocal   map[string]bool
}

// follow records the variables that a node declares or assigns.
func (f nameFlow) follow(n ast.Node) {
	declare := func(variable ast.Expr, value ast.Expr) {
		if id, ok := variable.(*ast.Ident); ok {
			f.holdsName[id.Name] = f.holdsName[id.Name] || f.isName(value)
			f.isLocal[id.Name] = true
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, variable := range n.Lhs {
			if i < len(n.Rhs) {
				declare(variable, n.Rhs[i])
			} else {
				declare(variable, nil)
			}
		}
	case *ast.RangeStmt:
		declare(n.Key, nil)
		declare(n.Value, &ast.IndexExpr{X: n.X})
	case *ast.ValueSpec:
		for _, id := range n.Names {
			declare(id, nil)
		}
	case *ast.Field:
		for _, id := range n.Names {
			declare(id, nil)
		}
	}
}

// keepsName matches the functions whose result is still the name, or its kind.
var keepsName = regexp.MustCompile(`^(faultname\.(Parse|Kind|WithoutSites|SplitSites)|strings\.(ToLower|TrimSpace)|clean|string)$`)

func (f nameFlow) isName(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Ident:
		return f.holdsName[e.Name]
	case *ast.SelectorExpr:
		return e.Sel.Name == "Fault" || e.Sel.Name == "Kind" && f.isName(e.X)
	case *ast.IndexExpr:
		list, ok := e.X.(*ast.SelectorExpr)
		return ok && list.Sel.Name == "Faults"
	case *ast.CallExpr:
		if method, ok := e.Fun.(*ast.SelectorExpr); ok && method.Sel.Name == "Name" {
			return f.isName(method.X)
		}
		called := types.ExprString(e.Fun)
		return keepsName.MatchString(called) && (strings.HasPrefix(called, "faultname.") || f.isName(e.Args[0]))
	}
	return false
}

// isConstant reports whether an expression is a literal other than "", or is declared outside the function.
func (f nameFlow) isConstant(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.BasicLit:
		return e.Value != `""`
	case *ast.CompositeLit:
		return true
	case *ast.Ident:
		return e.Name != "nil" && !f.isLocal[e.Name]
	}
	return false
}

// splitsText matches the functions of strings and regexp that look inside a text.
var splitsText = regexp.MustCompile(
	`^strings\.(Cut|Split|Fields|Has|Contains|Index|LastIndex|Trim(Prefix|Suffix)|EqualFold)|\.(Match|Find\w*)String`)

// misuse says what a node does to a name that only the parser may do, or returns "".
func (f nameFlow) misuse(n ast.Node) string {
	const takenApart, compared = "taken apart", "compared with a constant"
	switch n := n.(type) {
	case *ast.CallExpr:
		called := types.ExprString(n.Fun)
		if splitsText.MatchString(called) && slices.ContainsFunc(n.Args, f.isName) {
			return takenApart
		}
		if (called == "slices.Contains" || called == "slices.Index") && f.isConstant(n.Args[0]) && f.isName(n.Args[1]) {
			return compared
		}
	case *ast.SliceExpr:
		if f.isName(n.X) {
			return takenApart
		}
	case *ast.IndexExpr:
		if f.isConstant(n.X) && f.isName(n.Index) {
			return compared
		}
	case *ast.BinaryExpr:
		if (n.Op == token.EQL || n.Op == token.NEQ) && (f.isName(n.X) && f.isConstant(n.Y) || f.isConstant(n.X) && f.isName(n.Y)) {
			return compared
		}
	case *ast.SwitchStmt:
		if f.isName(n.Tag) {
			return compared
		}
	}
	return ""
}
