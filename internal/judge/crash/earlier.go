package crash

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// DescribeAsBefore returns the description that release 5fc474b gave a crash. The result must not change, because plans accept crashes by
// it, and nightly histories have it.
func DescribeAsBefore(excerpt, ending string) string {
	lines := linesOf(excerpt)
	r := failureIn(lines)
	if r.message == "" {
		lines = lines[max(0, len(lines)-nodelog.EndingLines):]
		r = exceptionIn(lines)
	}
	if r.message != "" {
		return located(mask(r.message), r.place)
	}
	if bySignal.MatchString(ending) {
		return ending
	}

	for _, line := range slices.Backward(lines) {
		if message := messageOf(line); message != "" {
			return message
		}
	}
	return ending
}

// Supersedes reports whether a description has N where an otherwise equal one has a random name or NAME. Earlier releases kept the random
// names of files unless they had a digit. Both texts may be part of a longer one, such as an identity.
func Supersedes(description, earlier string) bool {
	if description == earlier || !strings.Contains(description, anyNumber) {
		return false
	}

	hasMasked := false
	for description != "" && earlier != "" {
		if end, wasCut := strings.CutPrefix(earlier, "…"); wasCut && hasMasked { // without the name, more of the message fits
			return strings.HasSuffix(description, end)
		}
		var word, earlierWord string
		word, description, _ = strings.Cut(description, " ")
		earlierWord, earlier, _ = strings.Cut(earlier, " ")
		if isMaskedAs(word, earlierWord) {
			hasMasked = true
		} else if !Matches(earlierWord, word) {
			return false
		}
	}
	return hasMasked && description == earlier
}

// isMaskedAs reports whether a word becomes another one if the names in it are masked as those of files.
func isMaskedAs(masked, word string) bool {
	if masked == word || !strings.Contains(masked, anyNumber) {
		return false
	}
	word = strings.ReplaceAll(word, anyName, "0")
	return MaskNumbers(pathOrName.ReplaceAllStringFunc(word, replaceRandomNames)) == masked
}
