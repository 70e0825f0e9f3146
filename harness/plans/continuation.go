package plans

import (
	"reflect"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/contract/plankey"
)

// YAML folds the lines of most scalars into one. That turns a backslash at the end of a line, which continues a shell
// command, into an escaped space. To tell the two apart, such backslashes are marked before the text is parsed. The marks
// are Unicode noncharacters, which no plan contains.
const (
	continuedMark = "\ufdd0"
	// wrappedMark is for a backslash that ends a word on a long line. That may really be an escaped space, at which
	// [Plan.Text] has wrapped the line.
	wrappedMark = "\ufdd1"
	wrapColumn  = 80
)

var (
	finalBackslashes  = regexp.MustCompile(`\\+[ \t]*\r?\n$`)
	markedBackslashes = regexp.MustCompile(continuedMark + `(\\+)([ \t]*\n|[ \t]+)`)
	withoutMarks      = strings.NewReplacer(continuedMark, "", wrappedMark, "")
)

// markContinuations puts a mark before the backslashes at the end of each line.
func markContinuations(text []byte) []byte {
	var marked strings.Builder
	for line := range strings.Lines(string(text)) {
		end := finalBackslashes.FindString(line)
		before := strings.TrimSuffix(line, end)
		marked.WriteString(before)
		switch {
		case end == "":
		case utf8.RuneCountInString(line) > wrapColumn && !strings.HasSuffix(before, " "):
			marked.WriteString(wrappedMark)
		default:
			marked.WriteString(continuedMark)
		}
		marked.WriteString(end)
	}
	return []byte(marked.String())
}

// restoreContinuations removes all marks below a node, which is the value of a key. In commands and scripts, it puts
// back the newline after each backslash that continues a line.
func restoreContinuations(node *yaml.Node, key string) {
	for i, child := range node.Content {
		switch {
		case node.Kind != yaml.MappingNode:
			restoreContinuations(child, key)
		case i%2 == 0:
			restoreContinuations(child, "")
		case key == "checks": // the keys below it are the user's names
			child.Value = strings.ReplaceAll(child.Value, wrappedMark, continuedMark)
			restoreContinuations(child, key)
		default:
			childKey := node.Content[i-1].Value
			// Plan.Text writes a command as a list, and never folds a block.
			if holdsCommand(childKey) || child.Style&yaml.FoldedStyle != 0 {
				child.Value = strings.ReplaceAll(child.Value, wrappedMark, continuedMark)
			}
			restoreContinuations(child, childKey)
		}
	}
	if declared, _ := keyNamed(key); declared.Is(plankey.Shell) && node.Style&yaml.LiteralStyle == 0 {
		node.Value = unfold(node)
	}
	node.Value = withoutMarks.Replace(node.Value)
}

// holdsCommand reports whether the value of a key is a [Command].
func holdsCommand(name string) bool {
	key, found := keyNamed(name)
	return found && key.In(&Plan{}).Type() == reflect.TypeFor[Command]()
}

// unfold returns a scalar with a newline after each marked backslash that is not itself escaped.
func unfold(scalar *yaml.Node) string {
	return markedBackslashes.ReplaceAllStringFunc(scalar.Value, func(match string) string {
		parts := markedBackslashes.FindStringSubmatch(match)
		backslashes, space := parts[1], parts[2]
		switch {
		case len(backslashes)%2 == 0:
			return match
		case scalar.Style&yaml.FoldedStyle != 0 || strings.HasSuffix(space, "\n"):
			return backslashes + "\n"
		}
		return backslashes + "\n " // the next line was indented, which separates words
	})
}
