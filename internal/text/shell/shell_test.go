package shell

import (
	"math/rand/v2"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// awkwardWords returns words made of the characters that shells and terminals treat specially.
func awkwardWords() []string {
	pieces := strings.Split(special+"a7=-%^ü\r\x1b\x7f\u00a0\u202e\ufffd\xff", "")
	words := append([]string{"", "plain", "two  spaces", "$'"}, pieces...)
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		var word strings.Builder
		for range 1 + rng.IntN(6) {
			word.WriteString(pieces[rng.IntN(len(pieces))])
		}
		words = append(words, word.String())
	}
	return words
}

// printed returns the words that a command prints, each followed by a zero byte.
func printed(t *testing.T, shell, command string) []string {
	t.Helper()
	if _, err := exec.LookPath(shell); err != nil {
		t.Skipf("needs %s", shell)
	}
	cmd := exec.Command(shell)
	cmd.Stdin = strings.NewReader(command)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}

const printWords = `printf '%s\0'`

func TestAShellReadsQuotedWordsBack(t *testing.T) {
	skipOnWindows(t)
	for shell, quote := range map[string]func(string) string{"bash": Quote, "zsh": Quote, "sh": QuoteLiteral} {
		t.Run(shell, func(t *testing.T) {
			var want []string
			command := printWords
			for _, word := range awkwardWords() {
				if shell == "zsh" && strings.HasPrefix(word, "=") { // zsh expands it to the path of a program
					continue
				}
				want = append(want, word)
				command += " " + quote(word)
			}
			if got := printed(t, shell, command); !slices.Equal(got, want) {
				t.Errorf("got  %q\nwant %q", got, want)
			}
		})
	}
}

func TestQuotedWordsArePrintable(t *testing.T) {
	for _, word := range awkwardWords() {
		if quoted := Quote(word); strings.ContainsFunc(quoted, unprintable) || strings.ToValidUTF8(quoted, "") != quoted {
			t.Errorf("%q is quoted as %q", word, quoted)
		}
	}
}

func TestScriptPassesItsArguments(t *testing.T) {
	skipOnWindows(t)
	for _, word := range []string{"plain", "it's $HOME", "a\tb\n"} {
		got := printed(t, "bash", Script("true; "+printWords, Quote(word), "last"))
		if !slices.Equal(got, []string{word, "last"}) {
			t.Errorf("%q arrives as %q", word, got)
		}
	}
}

func TestAPathIsNoFlag(t *testing.T) {
	if got := Path("-my runs/x"); got != "'./-my runs/x'" {
		t.Error(got)
	}
}

func skipOnWindows(t *testing.T) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("needs a POSIX shell")
	}
}
