package crash

import (
	"path"
	"regexp"
	"strings"
)

// anyNumber is what [MaskNumbers] leaves of a word with a digit.
const anyNumber = "N"

var (
	// pathOrName matches a path, or a single name.
	pathOrName = regexp.MustCompile(`[\w./+-]+`)
	// fileName matches the names that are those of files even without a directory. Other words with a dot are mostly classes and methods.
	fileName = regexp.MustCompile(`\.(tmp|temp|part|partial|lock|bak|new|dat|data|db|bin|log|wal|txt|json|csv|xml|gz|zip|png|jpg|pdf|sock)$`)
	// beforeFile matches the words with which runtimes introduce the name of a file.
	beforeFile = regexp.MustCompile(`(?i)\b(open|l?stat|remove|unlink|rename|mkdir|file|directory|exists|denied):? ['"]?$`)
	// temporaryName matches the default names of Python's tempfile, of mktemp and of Rust's tempfile.
	temporaryName = regexp.MustCompile(`^(tmp[a-z_]{8}(\.\w+)?|tmp\.[A-Za-z]{10}|\.tmp[A-Za-z]{6})$`)
)

// withRandomFilesAsNumbers replaces each random name of a file or a directory with a digit. Most such names have one anyway, so all of
// them are then masked alike.
func withRandomFilesAsNumbers(message string) string {
	var text strings.Builder
	end := 0
	for _, at := range pathOrName.FindAllStringIndex(message, -1) {
		text.WriteString(message[end:at[0]])
		name := message[at[0]:at[1]]
		end = at[1]

		bare := strings.TrimRight(name, ".") // it may end a sentence
		isFile := strings.Contains(name, "/") || fileName.MatchString(bare) || temporaryName.MatchString(bare) ||
			beforeFile.MatchString(message[max(0, at[0]-len("directory: '")):at[0]])
		if isFile {
			name = replaceRandomNames(name)
		}
		text.WriteString(name)
	}
	return text.String() + message[end:]
}

func replaceRandomNames(file string) string {
	names := strings.Split(file, "/")
	for i, name := range names {
		if isRandom(strings.TrimRight(name, ".")) {
			names[i] = "0"
		}
	}
	return strings.Join(names, "/")
}

// randomLetters is the length of the shortest random names, those of mkstemp and of Node.js.
const randomLetters = 6

var (
	letters = regexp.MustCompile(`[A-Za-z]+`)
	// ordinaryCase matches letters in lower case, in upper case or in camel case.
	ordinaryCase = regexp.MustCompile(`^([A-Z]+|([a-z]*|[A-Z]{2,4})([A-Z][a-z]{2,})*)$`)
	hexadecimal  = regexp.MustCompile(`^(?i:[a-f]+)$`)
	// wordPart matches one word of a name in any ordinary case.
	wordPart = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+$`)
)

// isRandom reports whether a name seems to be generated rather than made of words. A message alone cannot prove that. [Patterns] finds
// the few random names that look like words.
func isRandom(name string) bool {
	if temporaryName.MatchString(name) {
		return true
	}
	if extension := path.Ext(name); len(extension) <= randomLetters {
		name = strings.TrimSuffix(name, extension)
	}

	// An abbreviation such as "pg" often has one odd pair of letters, so short words are suspect only together.
	oddInShortWords := 0
	for _, run := range letters.FindAllString(name, -1) {
		odd := oddPairsIn(run)
		if len(run) < randomLetters {
			oddInShortWords += odd
		} else if odd > 0 || !ordinaryCase.MatchString(run) || hexadecimal.MatchString(run) {
			return true
		}
	}
	return oddInShortWords > 1 && len(name) > randomLetters
}

// followers has, for each letter, the letters that commonly follow it in technical English.
var followers = [26]string{
	"bcdfgiklmnprstuvwxy", "aeijlorsuy", "acehiklorstuy", "abdefgilmorstuvy", "abcdefghijlmnopqrstuvwxy", "aefilorstu", "aefghilmnorsu",
	"adeimorstu", "abcdefgklmnoprstvxz", "eou", "aefinpsu", "adefilopstuvy", "abeilmopsu", "acdefgiklmnoprstuvy", "abcdfgiklmnoprstuvwx",
	"aehiloprstu", "lu", "abcdefgiklmnoprstuvwy", "aceghiklmnopqstuwy", "acdefhilmnoprstuwy", "abcdegilmnoprst", "aeio", "aehilnors",
	"aceipt", "efimnopst", "e",
}

// oddPairsIn counts the pairs of adjacent letters that words rarely have.
func oddPairsIn(run string) (count int) {
	for _, part := range wordPart.FindAllString(run, -1) {
		part = strings.ToLower(part)
		for i := 1; i < len(part); i++ {
			if strings.IndexByte(followers[part[i-1]-'a'], part[i]) < 0 {
				count++
			}
		}
	}
	return count
}
