package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"
)

// A fixture is the source of the package m/p. Other packages precede it, each as "PATH: SOURCE" on a line of its own.
// Each package imports those earlier ones that it mentions. Paths that begin with "m/" belong to the module.

func TestCompatibleChangesAreIgnored(t *testing.T) {
	for _, c := range []struct{ name, before, after string }{
		{"additions", "type T struct{ A int }", "type T struct{ B string; A int }; func (T) M() {}; func F() {}"},
		{"parameter names", "func F(a int, f func(b int)) (c error)", "func F(x int, g func(int)) error"},
		{"type parameter names", "func F[A any](A) {}", "func F[B interface{}](B) {}"},
		{"synonyms", "var V map[byte]rune", "var V map[uint8]int32"},
		{"integer constants", "type K int; const A, B = 1, K(-2)", "type K int; const A, B = 3, K(4)"},
		{"unexported names", "type T struct{ a int }; func (T) m() {}; func f() {}", "type T struct{ b string }"},
		{"other tags", "type T struct{ A int `json:\"a\" help:\"x\"` }", "type T struct{ A int `help:\"y\" json:\"a\"` }"},
		{"function to variable", "func F()", "var F func()"},
		{"pointer method to method", "type T int; func (*T) M() {}", "type T int; func (T) M() {}"},
		{"promoted field to field", "type e struct{ A int }; type T struct{ e }", "type T struct{ A int }"},
		{"method to promoted method", "type T struct{}; func (T) M() {}", "type e int; func (e) M() {}; type T struct{ e }"},
		{"a hidden field", "type e struct{ A int }; type T struct{ e; A bool }", "type T struct{ A bool }"},
		{"a struct that embeds itself", "type T struct{ *T; A int }", "type T struct{ *T; A, B int }"},
		{"a method of a sealed interface", "type I interface{ m() }", "type I interface{ m(); N() }"},
		{"an interface that is opened", "type I interface{ M(); m() }", "type I interface{ M() }"},
		{"embedding in an interface", "type I interface{ M() }", "type j interface{ M() }; type I interface{ j }"},
		{"a renamed unexported type", "type a struct{ A int }; func F() a", "type b struct{ A int }; func F() b"},
		{"unreachable internal names", "m/internal/q: func F()\nfunc G()", "m/internal/q: func H()\nfunc G()"},
		{
			"a move to a public package",
			"type K int; const A K = 1; type T struct{ Next *T; K }; func (T) M(K) {}; func F([]T)",
			"m/q: type K int; const A K = 1; type T struct{ Next *T; K }; func (T) M(K) {}\ntype K = q.K; const A = q.A; type T = q.T; func F([]q.T)",
		}, {
			"a move to an internal package, with a new name",
			"type I interface{ m() }; type T int; func (T) m() {}",
			"m/internal/q: type J interface{ n() }; type U int; func (U) n() {}\ntype I = q.J; type T = q.U",
		}, {
			"a move of a generic type",
			"type T[A comparable] struct{ V A }; func (T[B]) M(B) {}; var V T[int]",
			"m/q: type T[C comparable] struct{ V C }; func (T[C]) M(C) {}\ntype T[D comparable] = q.T[D]; var V q.T[int]",
		}, {
			"a renamed internal package",
			"m/internal/q: type T struct{ A int }\nfunc F() q.T",
			"m/internal/group/r: type T struct{ A int }\nfunc F() r.T",
		},
		{"a change in another module", "x/q: type T struct{ A int }\nvar V q.T", "x/q: type T struct{}\nvar V q.T"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if changes := compare(describeFixture(t, c.before), describeFixture(t, c.after)); len(changes) > 0 {
				t.Errorf("reported %q", changes)
			}
		})
	}
}

func TestIncompatibleChangesAreReported(t *testing.T) {
	for _, c := range []struct{ before, after, want string }{
		// Names of a package.
		{"func F()", "", "p.F: removed"},
		{"m/q: \n", "", "q: removed"},
		{"var V func()", "func V()", "p.V: changed from a variable to a function"},
		{"const C = 1", "var C = 1", "p.C: changed from a constant to a variable"},
		{"const C = 1", "const C int = 1", "p.C: changed from untyped int to int"},
		{`const C = "a"`, `const C = "b"`, `p.C: value changed from "a" to "b"`},
		{"const C = 0.5", "const C = 0.25", "p.C: value changed from 1/2 to 1/4"},

		// Type expressions.
		{"func F(int)", "func F(int, ...bool)", "p.F: changed from func(int) to func(int, ...bool)"},
		{"func F(...int)", "func F([]int)", "p.F: changed from func(...int) to func([]int)"},
		{"func F()", "func F() error", "p.F: changed from func() to func() (error)"},
		{"var V [1]*int", "var V [2]*int", "p.V: changed from [1]*int to [2]*int"},
		{"var V chan int", "var V <-chan int", "p.V: changed from chan(int) to <-chan(int)"},
		{"var V map[int]int", "var V map[bool]int", "p.V: changed from map[int]int to map[bool]int"},
		{"var V struct{ A int }", "var V struct{ A int `t` }", "p.V: changed from struct{A int} to struct{A int `t`}"},
		{"var V any", "var V interface{ M() }", "p.V: changed from interface{} to interface{M func()}"},
		{"func F[A any]() {}", "func F[A comparable]() {}", "p.F: changed from func[T0 interface{}]() to func[T0 comparable]()"},
		{"type T[A any] int", "type T[A error] int", "p.T: changed from [T0 interface{}]p.T[T0] to [T0 error]p.T[T0]"},
		{"type T[A any] int; var V T[int]", "type T[A any] int; var V T[bool]", "p.V: changed from p.T[int] to p.T[bool]"},
		{
			"type C interface{ ~int | bool }", "type C interface{ int | bool }",
			"p.C: changed from interface{} of (union(~int, bool)) to interface{} of (union(int, bool))",
		},

		// The identity of types.
		{"type T int; type U int; var A T", "type T int; type U int; var A U", "p.A: changed from p.T to p.U"},
		{"type T int; type U = T", "type T int; type U int", "p.U: changed from p.T to p.U"},
		{"type T int; var A T", "m/q: type T int\ntype T q.T; var A q.T", "p.A: changed from p.T to q.T"},
		{"x/q: type T int\nvar V q.T", "x/r: type T int\nvar V r.T", "p.V: changed from x/q.T to x/r.T"},
		{"type T int", "type T string", "p.T: changed from int to string"},
		{"type T struct{}", "type T interface{}", "p.T: changed from struct to interface"},

		// Fields and methods.
		{"type T struct{ A int }", "type T struct{}", "p.T.A: removed"},
		{"type T struct{ A int }", "type T struct{ A bool }", "p.T.A: changed from int to bool"},
		{"type e struct{ A int }; type T struct{ *e }", "type e struct{}; type T struct{ *e }", "p.T.A: removed"},
		{"type T struct{ A int }", "type e struct{ A int }; type T struct{ e }", "p.T.A: changed from a field to a promoted field"},
		{"type T struct{ A int `json:\"a\"` }", "type T struct{ A int `json:\"b\"` }", "p.T.A: tags changed from `json:\"a\"` to `json:\"b\"`"},
		{"type T struct{ A int }", "type T struct{ A int `yaml:\"-\"` }", "p.T.A: tags changed from `` to `yaml:\"-\"`"},
		{"type T struct{ a int }", "type T struct{ a []int }", "p.T: no longer comparable"},
		{"type T int; func (*T) M() {}", "type T int", "p.T.M: removed"},
		{"type T int; func (T) M() {}", "type T int; func (T) M(int) {}", "p.T.M: changed from func() to func(int)"},
		{"type T int; func (T) M() {}", "type T int; func (*T) M() {}", "p.T.M: changed from a method to a pointer method"},

		// Interfaces.
		{"type I interface{ M() }", "type I interface{}", "p.I.M: removed"},
		{"type I interface{}", "type I interface{ M() }", "p.I.M: added to an interface that users can implement"},
		{"type I interface{}", "type I interface{ m() }", "p.I: an unexported method was added to the interface"},
		{"type I interface{ m() }; type T int; func (*T) m() {}", "type I interface{ m() }; type T int", "p.T: no longer implements p.I"},
		{
			"type I interface{ m() }; type T int; func (T) m() {}", "type I interface{ m() }; type T int; func (*T) m() {}",
			"p.T: no longer implements p.I",
		},

		// Types that have moved, or that users cannot name.
		{"type T struct{ A int }", "m/q: type T struct{}\ntype T = q.T", "p.T.A: removed"},
		{"type t struct{ A int }; func F() t", "type t struct{}; func F() t", "p.t.A: removed"},
		{
			"m/internal/q: type U struct{ A int }; type T int; func (T) M() []U { return nil }\nvar V q.T",
			"m/internal/r: type U struct{}; type T int; func (T) M() []U { return nil }\nvar V r.T",
			"internal/q.U.A: removed",
		}, {
			"m/internal/q: type I interface{}\nfunc F(q.I)", "m/internal/q: type I interface{ M() }\nfunc F(q.I)",
			"internal/q.I.M: added to an interface that users can implement",
		},
	} {
		t.Run(c.want, func(t *testing.T) {
			before := describeFixture(t, c.before)
			if changes := compare(before, before); len(changes) > 0 {
				t.Errorf("without a change, reported %q", changes)
			}
			if changes := compare(before, describeFixture(t, c.after)); !slices.Equal(changes, []string{c.want}) {
				t.Errorf("reported %q", changes)
			}
		})
	}
}

// fixturePackages are the packages of a fixture that have been checked so far.
type fixturePackages map[string]*types.Package

func (f fixturePackages) Import(path string) (*types.Package, error) { return f[path], nil }

func describeFixture(t *testing.T, fixture string) *api {
	t.Helper()
	lines := strings.Split(fixture, "\n")
	lines[len(lines)-1] = "m/p: " + lines[len(lines)-1]

	checked := make(fixturePackages)
	var importable []*types.Package
	for _, line := range lines {
		importPath, source, _ := strings.Cut(line, ": ")
		checked[importPath] = checked.check(t, importPath, source)
		if strings.HasPrefix(importPath, "m/") && !strings.Contains(importPath, "/internal/") {
			importable = append(importable, checked[importPath])
		}
	}
	return describe("m", importable)
}

func (f fixturePackages) check(t *testing.T, importPath, source string) *types.Package {
	t.Helper()
	header := "package " + path.Base(importPath) + "\n"
	for earlier, p := range f {
		if strings.Contains(source, p.Name()+".") {
			header += `import "` + earlier + `"` + "\n"
		}
	}

	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "", header+source, 0)
	if err != nil {
		t.Fatal(err)
	}
	config := types.Config{Importer: f, IgnoreFuncBodies: true}
	checked, err := config.Check(importPath, files, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return checked
}
