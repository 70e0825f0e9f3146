package cmdline

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Retype returns a stored command with the program that the user types. A command of another program, such as go test, is unchanged.
func Retype(stored, program string) string {
	if rest, isOurs := strings.CutPrefix(stored, StoredProgram+" "); isOurs {
		return program + " " + rest
	}
	return stored
}

// Parse reads a command from a run or a nightly run. A stored command is hostile input, so Parse accepts only the exact text that
// [Command.String] returns for its result.
func Parse(stored string) (c Command, ok bool) {
	var words []string
	for _, word := range quotedWord.FindAllString(stored, -1) {
		words = append(words, quoting.ReplaceAllStringFunc(word, unquote))
	}
	if len(words) < 2 || !plainName.MatchString(words[1]) {
		return Command{}, false
	}

	c.Subcommand = words[1]
	words = words[2:]
	if dash := slices.Index(words, "--"); dash >= 0 {
		c.Server = words[dash+1:]
		words = words[:dash]
	}
	for _, word := range words {
		last := len(c.Flags) - 1
		switch flag := flagWord.FindStringSubmatch(word); {
		case flag != nil:
			c.Flags = append(c.Flags, Flag{Name: flag[1], Value: strconv.FormatBool(flag[2] == ""), IsSwitch: true})
		case last >= 0:
			c.Flags[last] = Flag{Name: c.Flags[last].Name, Value: word}
		default:
			c.Args = append(c.Args, word)
		}
	}

	if c.String() != stored {
		return Command{}, false
	}
	return c, true
}

var (
	plainName = regexp.MustCompile(`^[a-z]+$`)
	flagWord  = regexp.MustCompile(`^--([a-z][a-z-]*)(=false)?$`)
	// quoting matches the forms of quoting that package shell writes.
	quoting    = regexp.MustCompile(`\$?'[^']*'|\\'`)
	quotedWord = regexp.MustCompile(`(?:` + quoting.String() + `|[^ ])+`)
)

// unquote returns the text of a match of quoting.
func unquote(quoted string) string {
	if quoted == `\'` {
		return "'"
	}
	quoted, hasEscapes := strings.CutPrefix(quoted, "$")
	text := quoted[1 : len(quoted)-1]
	if hasEscapes { // they are a subset of Go's, and Parse rejects the command if they are invalid
		text, _ = strconv.Unquote(`"` + strings.ReplaceAll(text, `"`, `\"`) + `"`)
	}
	return text
}
