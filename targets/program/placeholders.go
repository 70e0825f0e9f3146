package program

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
	"github.com/capsize-dev/capsize/targets/native/hub"
	"github.com/capsize-dev/capsize/targets/nodes"
)

var (
	// placeholder matches {word} and {word:TEXT}, where TEXT may have braces of its own. With a $ in front it is the
	// shell's.
	placeholder = regexp.MustCompile(`\$?\{([a-z]+)(?::((?:[^{}]|\{[^{}]*\})*))?\}`)
	aboutNodes  = regexp.MustCompile(`\{(name\}|ip\}|number\}|all:|others:)`)
	aboveHere   = regexp.MustCompile(`\{here\}/(\.\./)+`)
)

// placeholders fills them in for one node.
type placeholders struct {
	nodes.Member
	here string // the folder where the user is
}

// fill replaces the placeholders of a text. Other words in braces stay, such as those of JSON.
func (p placeholders) fill(text string) string {
	// A node sees a shared file, but not the directories that a path with ".." passes through.
	if strings.Contains(text, "{here}/..") {
		text = aboveHere.ReplaceAllStringFunc(text, func(found string) string {
			return strings.TrimSuffix(filepath.Join(p.here, strings.TrimPrefix(found, "{here}")), "/") + "/"
		})
	}

	index := slices.Index(p.Names, p.Name)
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		inner := placeholder.FindStringSubmatch(found)[2]
		switch found {
		case "{name}":
			return p.Name
		case "{number}":
			return strconv.Itoa(index + 1)
		case "{ip}":
			return hub.Address(index).String()
		case "{data}":
			return hub.Data
		case "{here}":
			return p.here
		case "{env:" + inner + "}":
			return os.Getenv(inner)
		case "{all:" + inner + "}":
			return p.repeat(inner, "")
		case "{others:" + inner + "}":
			return p.repeat(inner, p.Name)
		}
		return strings.Replace(found, ":"+inner, ":"+p.fill(inner), 1)
	})
}

// repeat returns the text for each node but one, with commas between.
func (p placeholders) repeat(text, except string) string {
	var all []string
	for _, p.Name = range p.Names {
		if p.Name != except {
			all = append(all, p.fill(text))
		}
	}
	return strings.Join(all, ",")
}

func (p placeholders) fillAll(words []string) []string {
	filled := make([]string, len(words))
	for i, word := range words {
		filled[i] = p.fill(word)
	}
	return filled
}

// checkPlaceholders returns an error for what was probably meant to be a placeholder, and for a variable that is not set.
func checkPlaceholders(text string) error {
	alone, withText := []string{"name", "number", "ip", "data", "here"}, []string{"all", "others", "env"}
	for _, found := range placeholder.FindAllStringSubmatch(text, -1) {
		whole, word, inner := found[0], found[1], found[2]
		_, set := os.LookupEnv(inner)
		switch {
		case whole[0] == '$', inner == "" && slices.Contains(alone, word):
		case word == "env" && inner != "" && !set:
			return advice.Refuse("cannot expand %s: the environment variable is not set", whole).Try("export " + inner + "=VALUE")
		case inner == "" || !slices.Contains(withText, word) && aboutNodes.MatchString(inner) && harness.DidYouMean(word, withText) != "":
			return advice.Refuse("unknown placeholder %s", whole).
				Try("use {name}, {number}, {ip}, {data}, {here}, {env:NAME}, {all:TEXT} or {others:TEXT}")
		}
		if err := checkPlaceholders(inner); err != nil {
			return err
		}
	}
	return nil
}
