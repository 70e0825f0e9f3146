// Package placeholder checks and expands the placeholders in the texts of a plan, such as {name} and {all:TEXT}.
package placeholder

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// maxNesting is how deep braces may be nested in the text of a placeholder.
const maxNesting = 4

var (
	// TextPattern is the regular expression for the TEXT of {word:TEXT}.
	TextPattern = balanced(maxNesting)
	// pattern matches {word} and {word:TEXT}, where TEXT may have braces of its own. With a $ in front it is the
	// shell's.
	pattern    = regexp.MustCompile(`\$?\{([a-z]+(?:-space[ds]?)?)(?::(` + TextPattern + `))?\}`)
	aboutNodes = regexp.MustCompile(`\{(name\}|ip\}|number\}|(all|others)(-spaced)?:|joiners:|founder:)`)
	aboveHere  = regexp.MustCompile(`\{here\}((?:/\.\.)+)([^\w.-]|$)`)
	// spacedStart matches the start of a placeholder whose text may be several arguments.
	spacedStart = regexp.MustCompile(`(?:^|[^$])(\{(?:joiners|founder|added|all-spaced|others-spaced):)`)
)

// balanced returns the pattern of a text whose braces are paired, and nested up to a depth.
func balanced(depth int) string {
	if depth == 0 {
		return `[^{}]*`
	}
	return `(?:[^{}]|\{` + balanced(depth-1) + `\})*`
}

// Values fills in the placeholders for one node.
type Values struct {
	nodes.Member
	Here string // the user's working directory
}

// Fill replaces the placeholders of a text. Other words in braces stay, such as those of JSON.
func (p Values) Fill(text string) string { return p.expand(text, " ") }

// FillLists replaces only the lists of nodes. A template escapes the other placeholders itself, and keeps secrets out of its errors.
func (p Values) FillLists(text string) string {
	return pattern.ReplaceAllStringFunc(text, func(found string) string {
		if word := pattern.FindStringSubmatch(found)[1]; strings.HasPrefix(word, "all") || strings.HasPrefix(word, "others") {
			return p.Fill(found)
		}
		return found
	})
}

// expand is Fill with the separator that the elements of a spaced list get.
func (p Values) expand(text, space string) string {
	index := slices.Index(p.Names, p.Name)
	return pattern.ReplaceAllStringFunc(p.resolveParents(text), func(found string) string {
		inner := pattern.FindStringSubmatch(found)[2]
		switch found {
		case "{name}":
			return p.Name
		case "{number}":
			return strconv.Itoa(index + 1)
		case "{ip}":
			return hub.Address(p.Offset + index).String()
		case "{data}":
			return hub.Data
		case "{here}":
			return p.Here
		case "{env:" + inner + "}":
			return envfile.Get(inner)
		case "{all:" + inner + "}":
			return strings.Join(p.repeat(inner, "", space), ",")
		case "{others:" + inner + "}":
			return strings.Join(p.repeat(inner, p.Name, space), ",")
		case "{all-spaced:" + inner + "}":
			return joinSpaced(p.repeat(inner, "", space), space)
		case "{others-spaced:" + inner + "}":
			return joinSpaced(p.repeat(inner, p.Name, space), space)
		case "{founder:" + inner + "}":
			return textIf(index == 0, p.expand(inner, space))
		case "{added:" + inner + "}":
			return textIf(p.Joining, p.expand(inner, space))
		case "{joiners:" + inner + "}":
			return textIf(index != 0, p.expand(inner, space))
		}
		return strings.Replace(found, ":"+inner, ":"+p.expand(inner, space), 1)
	})
}

// resolveParents replaces {here}/.. with the path of that directory. A node sees a shared file, but not the directories that a path
// with ".." passes through.
func (p Values) resolveParents(text string) string {
	return aboveHere.ReplaceAllStringFunc(text, func(found string) string {
		parts := aboveHere.FindStringSubmatch(found)
		parent := filepath.Join(p.Here, parts[1])
		if parts[2] == "/" {
			parent = strings.TrimSuffix(parent, "/")
		}
		return parent + parts[2]
	})
}

// repeat returns the text for each node but one.
func (p Values) repeat(text, except, space string) []string {
	var all []string
	for _, p.Name = range p.Names {
		if p.Name != except {
			all = append(all, p.expand(text, space))
		}
	}
	return all
}

// joinSpaced joins the elements of a spaced list. Whole lines, as in a configuration file, need nothing between them.
func joinSpaced(elements []string, space string) string {
	if len(elements) > 0 && strings.HasSuffix(elements[0], "\n") {
		space = ""
	}
	return strings.Join(elements, space)
}

func textIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

// FillAll is Fill for each word.
func (p Values) FillAll(words []string) []string {
	filled := make([]string, len(words))
	for i, word := range words {
		filled[i] = p.Fill(word)
	}
	return filled
}

// Check returns an error for what was probably meant to be a placeholder, and for a variable that is not set.
func Check(text string) error { return checkBraces(text, true) }

// CheckFile is Check for a configuration file. It accepts an unknown {word}, which such files use for their own ends.
func CheckFile(text string) error { return checkBraces(text, false) }

// NamesNodes reports whether a text tells a node who it is, or who the others are.
func NamesNodes(text string) bool { return aboutNodes.MatchString(text) }

func checkBraces(text string, strict bool) error {
	if open := unclosed(text); open != "" {
		return advice.Refuse("the placeholder %sTEXT} has no closing brace", open).Try("add } at the end of its text")
	}

	lists := []string{"all", "others", "env"}
	misspelled := []string{"joiner", "founders", "all-space", "all-spaces", "others-space", "others-spaces", "other-spaced"}
	for _, found := range pattern.FindAllStringSubmatch(text, -1) {
		whole, word, inner := found[0], found[1], found[2]
		_, set := envfile.Lookup(inner)
		nearList := !slices.Contains(lists, word) && !spacedStart.MatchString("{"+word+":") && prose.DidYouMean(word, lists) != ""
		switch {
		case whole[0] == '$', inner == "" && (!strict || slices.Contains(plankey.PlainPlaceholders, word)):
		case word == "env" && inner != "" && !set:
			return advice.Refuse("cannot expand %s: the environment variable is not set", whole).Try("export " + inner + "=VALUE")
		case inner == "", slices.Contains(misspelled, word), nearList && aboutNodes.MatchString(inner):
			return advice.Refuse("unknown placeholder %s", strings.ReplaceAll(whole, "\n", " ")).
				Try("use {name}, {number}, {ip}, {data}, {here}, {env:NAME}, {all:TEXT}, {others:TEXT}, " +
					"{all-spaced:TEXT}, {others-spaced:TEXT}, {founder:TEXT}, {joiners:TEXT} or {added:TEXT}")
		}
		if err := checkBraces(inner, strict); err != nil {
			return err
		}
	}
	return nil
}

// unclosed returns the start of a placeholder for several arguments that the text does not close, or "".
func unclosed(text string) string {
	if open := spacedStart.FindStringSubmatch(pattern.ReplaceAllString(text, "")); open != nil {
		return open[1]
	}
	return ""
}
