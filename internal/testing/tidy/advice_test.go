package tidy

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// Advice with a flag or a command in its text would name the flag to someone who uses a plan, and capsize to someone who uses go run.
func TestAdviceNamesSettingsAndCommandsAsData(t *testing.T) {
	var flags []string
	for _, key := range plans.Declarations() {
		if key.FlagName() != "" {
			flags = append(flags, key.FlagName())
		}
	}
	spelledFlag := regexp.MustCompile(`--(` + strings.Join(flags, "|") + `)[^\w-]`)
	spelledCommand := regexp.MustCompile(`capsize (` + strings.Join(cmdline.Subcommands, "|") + `)\b`)

	settings := 0
	for _, source := range productSources(t) {
		isAboutFlags := beginsWithAny(source.path, commands) // a command has flags of its own with these names
		for node := range ast.Preorder(source.file) {
			switch name, text := firstArgument(node); name {
			case "Try", "Tryf", "Do", "remedy.Textf", "remedy.Plain":
				if spelledCommand.MatchString(text) || spelledFlag.MatchString(text) && !isAboutFlags {
					t.Errorf("%s: pass a remedy.Setting or a cmdline.Command as an argument of %s", source.path, text)
				}
			case "remedy.Set":
				settings++
				if flag, err := strconv.Unquote(text); err == nil && !slices.Contains(flags, flag) {
					t.Errorf("%s: no key of a plan has the flag %s", source.path, text)
				}
			}
		}
	}
	if settings == 0 {
		t.Error("found no setting, so this test cannot detect a wrong one")
	}
}

// firstArgument returns the name of a called method with the source of its first argument, or a field of a literal with its value. The name
// of a function of package remedy is qualified.
func firstArgument(node ast.Node) (name, text string) {
	switch n := node.(type) {
	case *ast.KeyValueExpr:
		return types.ExprString(n.Key), types.ExprString(n.Value)
	case *ast.CallExpr:
		called, isSelector := n.Fun.(*ast.SelectorExpr)
		if !isSelector || len(n.Args) == 0 {
			return "", ""
		}
		if types.ExprString(called.X) == "remedy" {
			return types.ExprString(called), types.ExprString(n.Args[0])
		}
		return called.Sel.Name, types.ExprString(n.Args[0])
	}
	return "", ""
}
