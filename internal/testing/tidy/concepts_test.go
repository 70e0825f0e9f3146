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

// concept is something that has one definition. Code that matches its pattern defines it a second time.
type concept struct {
	name    string
	pattern string   // matches the source of a call, a binary expression, or "NAME = VALUE"
	within  []string // the beginnings of the paths to which the rule applies; nil for all
	except  []string // the beginnings of the paths that define the concept
	instead string
	planted []string // statements that the pattern must match
}

// commandLine is [commands] without the main programs, which tests and tools are among.
var commandLine = append([]string{"cmd/cli/"}, commands[1:]...)

var concepts = []concept{
	{
		name:    "exit codes",
		pattern: `^((\w+\.)*([eE]xit|[eE]xit(Valid|Violation|Usage|Unknown|Environment|Allowed|Interrupted|TooSlow)) (=|==|!=) [1-9]\d*)$`,
		except:  []string{"internal/text/exitcode/", "targets/", "internal/node/", "internal/simulation/"}, // a server has its own exit codes
		instead: "use a constant of package exitcode",
		planted: []string{"const exitUsage = 2", "a.exit = 3", "_ = result.Exit == 130"},
	}, {
		name:    "the seeds of a series",
		pattern: `^\*[\w.]+\.Seed \+ `,
		within:  commands,
		except:  []string{"internal/series/runner/series.go"},
		instead: "take the plan from runner.Series",
		planted: []string{"p.Seed = new(*p.Seed + uint64(run))"},
	}, {
		name:    "executing a plan",
		pattern: `^(harness\.(Run|Build)|virtualtime\.(Run|Record)|pool\.(RunInWorker|Serve)|[\w.()]*Parts(\(\))?\.(Resolve|Seeds))\(`,
		within:  commandLine,
		except:  []string{"internal/series/runner/", "internal/debug/investigate/"}, // the second replays inside a Go test, which has no plan
		instead: "call a method of runner.Runner",
		planted: []string{"harness.Run(ctx, test)", "a.runner().Parts.Seeds(given, p)"},
	}, {
		name:    "the flag of a plan key",
		pattern: `^[\w.()]+\.\w*VarP?\(&(p|plan)\.[A-Z]`,
		within:  commandLine,
		except:  []string{"cmd/cli/compare.go"}, // its flags have other defaults and meanings than the keys
		instead: "declare the key in harness/plans/keys.go",
		planted: []string{`flags.IntVar(&p.Keys, "keys", 0, "")`},
	}, {
		name:    "reading a stored file",
		pattern: `\.ReadJSON\(((store\.)?(RunFile|ResultsFile)|(nightdir\.)?NightFile),`,
		except:  []string{"harness/results", "internal/nightly/nightdir/"},
		instead: "call harness.ReadInfo, harness.ReadResults or nightdir.ReadNight, which apply the migrations",
		planted: []string{"folder.ReadJSON(store.RunFile, &info)", "store.Folder{Dir: dir}.ReadJSON(nightdir.NightFile, &last)"},
	}, {
		name: "a suggested command",
		pattern: `^"[^"]*\bcapsize [a-z]+( [^"]*)? " \+ [^"]|^fmt\.\w+f\((\w+, )?"[^"]*\bcapsize [a-z]+( --[a-z-]+)* %s|` +
			`^strings\.(Cut|Trim|Replace)\w*\([\w.]*\.(Repro|Command|Bisect),`,
		except:  []string{"internal/text/cmdline/", "internal/report/runreport/gather.go"}, // the second has a stored constant
		instead: "build a cmdline.Command",
		planted: []string{
			`_ = "capsize repro " + shell.Path(ref)`, `fmt.Fprintf(w, "do capsize explain %s", run)`,
			`strings.Replace(test.Repro, " --seed 1", "", 1)`,
		},
	},
}

func TestEachConceptIsDefinedOnce(t *testing.T) {
	sources := productSources(t)
	for _, c := range concepts {
		pattern := regexp.MustCompile(c.pattern)
		for _, source := range sources {
			if c.within != nil && !beginsWithAny(source.path, c.within) || beginsWithAny(source.path, c.except) {
				continue
			}
			for _, found := range matching(source.file, pattern) {
				t.Errorf("%s: a second definition of %s in %s; %s", source.path, c.name, found, c.instead)
			}
		}
	}
}

func TestSecondDefinitionsAreDetected(t *testing.T) {
	for _, c := range concepts {
		for _, statement := range c.planted {
			file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func f() { "+statement+" }", 0)
			if err != nil {
				t.Fatal(err)
			}
			if len(matching(file, regexp.MustCompile(c.pattern))) == 0 {
				t.Errorf("the rule for %s does not detect %s", c.name, statement)
			}
		}
	}
}

// matching returns the calls, binary expressions, assignments and declarations of a file whose source matches a pattern.
func matching(file *ast.File, pattern *regexp.Regexp) []string {
	var texts []string
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.CallExpr, *ast.BinaryExpr:
			texts = append(texts, types.ExprString(n.(ast.Expr)))
		case *ast.AssignStmt:
			texts = append(texts, types.ExprString(n.Lhs[0])+" = "+types.ExprString(n.Rhs[0]))
		case *ast.ValueSpec:
			if len(n.Values) > 0 {
				texts = append(texts, n.Names[0].Name+" = "+types.ExprString(n.Values[0]))
			}
		}
	}
	return slices.DeleteFunc(texts, func(text string) bool { return !pattern.MatchString(text) })
}

// source is a parsed file.
type source struct {
	folder, path string
	file         *ast.File
}

// productSources parses the files that are not tests.
func productSources(t *testing.T) []source {
	t.Helper()
	var all []source
	eachFile(t, func(folder, path string, _ *ast.File) {
		if strings.HasSuffix(path, "_test.go") {
			return
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", "..", "..", path), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, source{folder, path, file})
	})
	return all
}

func beginsWithAny(path string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}
