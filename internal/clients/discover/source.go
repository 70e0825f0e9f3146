package discover

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/gorun"
)

// Source is what the source of a Go server suggests. Nothing in it is certain.
type Source struct {
	Routes []string // paths without parameters or a final slash, the shortest first; the root is ""
	Flags  []Flag
}

// Flag is a command-line flag of a server.
type Flag struct {
	Name    string
	Default string // "" unless it is a literal, or a constant with one
	Usage   string
}

// maxSourceFiles bounds the time for a very large module.
const maxSourceFiles = 2000

// ReadSource reads the module that contains the main package in a directory. It skips other programs, and files with errors.
func ReadSource(mainDir string) Source {
	mainDir, _ = filepath.Abs(mainDir)
	root := gorun.ModuleRoot(mainDir)
	var own, others []*ast.File
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil
		case len(own)+len(others) >= maxSourceFiles:
			return fs.SkipAll
		case entry.IsDir() && path != root && gorun.IsIgnored(entry.Name()):
			return fs.SkipDir
		case filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go"):
			return nil
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err == nil && filepath.Dir(path) == mainDir {
			own = append(own, file)
		} else if err == nil && file.Name.Name != "main" {
			others = append(others, file)
		}
		return nil
	})

	source := Source{Routes: routesIn(slices.Concat(own, others)), Flags: flagsIn(own)}
	if len(source.Flags) == 0 {
		source.Flags = flagsIn(others)
	}
	return source
}

var (
	// routePattern matches a route of the common routers, and captures what precedes its first parameter.
	routePattern = regexp.MustCompile(`^(?:[A-Z]+ )?((?:/[\w-]+)*)(?:/|/[{:*]\S*)?$`)
	// groupPattern matches a path that is likely to be the prefix of other routes.
	groupPattern = regexp.MustCompile(`/(api|v\d+)$`)
)

// maxRoutes bounds the number of requests.
const maxRoutes = 40

func routesIn(files []*ast.File) []string {
	var routes []string
	for _, file := range files {
		for node := range ast.Preorder(file) {
			text := literalOf(node)
			if found := routePattern.FindStringSubmatch(text); found != nil && strings.Contains(text, "/") && !isOtherRoute.MatchString(found[1]) {
				routes = append(routes, found[1])
			}
		}
	}
	routes = shortestFirst(routes)

	var grouped []string
	for _, group := range routes {
		for _, route := range routes {
			if groupPattern.MatchString(group) && !strings.HasPrefix(route, group) {
				grouped = append(grouped, group+route)
			}
		}
	}
	routes = append(routes, shortestFirst(grouped)...)
	return routes[:min(len(routes), maxRoutes)]
}

func shortestFirst(routes []string) []string {
	slices.SortFunc(routes, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	return slices.Compact(routes)
}

// literalOf returns the value of a string or a number, or "".
func literalOf(node ast.Node) string {
	literal, is := node.(*ast.BasicLit)
	if !is {
		return ""
	}
	if text, err := strconv.Unquote(literal.Value); err == nil {
		return text
	}
	return literal.Value
}

// flagFunction matches the functions of the packages flag and pflag that define a flag.
var flagFunction = regexp.MustCompile(`^(?:String|Bool|Duration|Float64|U?[iI]nt\d*)(?:Slice|Array)?(Var)?(P)?$`)

func flagsIn(files []*ast.File) []Flag {
	constants := map[string]string{}
	var calls []*ast.CallExpr
	for _, file := range files {
		for node := range ast.Preorder(file) {
			if spec, is := node.(*ast.ValueSpec); is && len(spec.Names) == 1 && len(spec.Values) == 1 {
				constants[spec.Names[0].Name] = literalOf(spec.Values[0])
			} else if call, is := node.(*ast.CallExpr); is {
				calls = append(calls, call)
			}
		}
	}

	var flags []Flag
	for _, call := range calls {
		if f := flagOf(call, constants); f.Name != "" {
			flags = append(flags, f)
		}
	}
	return flags
}

// flagOf returns the flag that a call defines, or the zero value.
func flagOf(call *ast.CallExpr, constants map[string]string) Flag {
	function, is := call.Fun.(*ast.SelectorExpr)
	if !is {
		return Flag{}
	}
	found := flagFunction.FindStringSubmatch(function.Sel.Name)
	if found == nil {
		return Flag{}
	}

	args := call.Args
	if found[1] != "" && len(args) > 0 {
		args = args[1:] // the variable
	}
	if len(args) != 3+len(found[2]) { // with P, a shorthand follows the name
		return Flag{}
	}
	valueOf := func(e ast.Expr) string {
		if name, isName := e.(*ast.Ident); isName {
			return constants[name.Name]
		}
		return literalOf(e)
	}
	return Flag{Name: valueOf(args[0]), Default: valueOf(args[len(args)-2]), Usage: valueOf(args[len(args)-1])}
}
