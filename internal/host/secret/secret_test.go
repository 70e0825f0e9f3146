package secret

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/text/remedy"
)

func redactorOf(t *testing.T, value string) *Redactor {
	t.Setenv("PW", value)
	return New("PW")
}

// inner returns a literal without its quotes.
func inner(literal string) string { return literal[1 : len(literal)-1] }

func inJSON(text string) string {
	literal, _ := json.Marshal(text)
	return inner(string(literal))
}

var encoders = map[string]func(string) string{
	"plain":       func(s string) string { return s },
	"JSON":        inJSON,
	"Python":      strings.NewReplacer(`\`, `\\`, `"`, `\"`, "ü", `\u00fc`, "😀", `\ud83d\ude00`, "\t", `\t`, "/", `\/`).Replace,
	"quoted":      func(s string) string { return inner(strconv.Quote(s)) },
	"ASCII":       func(s string) string { return inner(strconv.QuoteToASCII(s)) },
	"quoted JSON": func(s string) string { return inner(strconv.Quote(inJSON(s))) },
	"bytes":       strings.NewReplacer(`\`, `\\`, "'", `\'`, "ü", `\xc3\xbc`).Replace,
	"query":       url.QueryEscape,
	"query twice": func(s string) string { return url.PathEscape(url.PathEscape(s)) },
	"path":        url.PathEscape,
	"HTML":        html.EscapeString,
	"SQL":         strings.NewReplacer("'", "''").Replace,
	"shell":       strings.NewReplacer("'", `'\''`).Replace,
}

func TestLearnedSecretsAreRedactedWithoutAnyVariable(t *testing.T) {
	t.Cleanup(func() {
		learned.Store(nil)
		clear(isLearned)
	})
	Learn("from-a-project", "{password}")
	path := filepath.Join(t.TempDir(), "server.log")
	if err := errors.Join(os.WriteFile(path, []byte("from-a-project\n"), 0o644), New().RedactFiles(path)); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(path); string(text) != "{password}\n" {
		t.Errorf("the file has %q (%v)", text, err)
	}

	var logged strings.Builder
	New().Logger(slog.New(slog.NewTextHandler(&logged, nil))).Info("from-a-project")
	if !strings.Contains(logged.String(), "msg={password}") {
		t.Errorf("logged %q", logged.String())
	}
}

func TestEscapedAndShortenedValuesAreRedacted(t *testing.T) {
	alphabet := []rune("ab25\"'&<%\\/ +\tü😀")
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		value := "Zq9x"
		for range rng.IntN(20) {
			value += string(alphabet[rng.IntN(len(alphabet))])
		}
		value += "Q"
		r := redactorOf(t, value)

		for name, encode := range encoders {
			text := encode(value)
			if got := r.Redact("[" + text + "]"); got != "[{env:PW}]" {
				t.Errorf("%s: %s became %s", name, text, got)
			}
			for cut := minLength; cut < len(text); cut++ {
				short := "[" + strings.ToValidUTF8(text[:cut], "")
				if got := r.Redact(short + "…"); got != "[{env:PW}…" {
					t.Errorf("%s: %s… became %s", name, short, got)
				}
				if got := r.RedactLog(short); got != "[{env:PW}" {
					t.Errorf("%s: a log that ends with %s became %s", name, short, got)
				}
			}
		}
	}
}

func TestWhatIsRedacted(t *testing.T) {
	for _, c := range []struct{ value, text, want string }{
		{"hunter2Zq9", "hunter, hunter3 and a hunter…!", "hunter, hunter3 and a {env:PW}…!"},
		{"abc", "abc", "abc"},
		{"", "abc", "abc"},
		{"0123456789abcdefghijklmnop", "args: '0123456789abcdefgh'", "args: '{env:PW}'"},
		{"first line of a key\r\nsecond line\n}", "a second line }", "a {env:PW} }"},
		{"token\n", "bad token.", "bad {env:PW}."},
	} {
		if got := redactorOf(t, c.value).Redact(c.text); got != c.want {
			t.Errorf("%q without %q is %q, want %q", c.text, c.value, got, c.want)
		}
	}
}

func TestBasicAuthIsRedacted(t *testing.T) {
	r := redactorOf(t, "hunter2Zq9")
	for _, user := range []string{"", "a", "ab"} {
		header := base64.StdEncoding.EncodeToString([]byte(user + ":hunter2Zq9"))
		if got := r.Redact(header); len(got) > len("YWI6{env:PW}Q==") || !strings.Contains(got, "{env:PW}") {
			t.Errorf("%s became %s", header, got)
		}
	}
}

func TestSecretsThatOverlap(t *testing.T) {
	t.Setenv("A", "secret")
	t.Setenv("B", "secret-long")
	t.Setenv("C", "long-tail")
	r := New(NamesInEnv([]string{"A", "X=1", "Y={env:B}:{env:C}"})...)
	if got := r.Redact("secret, secret-long-tail"); got != "{env:A}, {env:B}{env:C}" {
		t.Error(got)
	}
}

func TestErrorsKeepTheirIdentity(t *testing.T) {
	r := redactorOf(t, "hunter2Zq9")
	err := r.Error(fmt.Errorf("hunter2Zq9: %w", io.EOF))
	if err.Error() != "{env:PW}: EOF" || !errors.Is(err, io.EOF) || errors.Unwrap(err) != nil {
		t.Error(err)
	}
}

func TestFilesAndLoggers(t *testing.T) {
	r, dir := redactorOf(t, "hunter2Zq9"), t.TempDir()
	path := filepath.Join(dir, "node.log")
	if err := os.WriteFile(path, []byte("got hunter2Zq9\nkilled at hunter2Z"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.RedactFiles(dir), r.RedactFiles(filepath.Join(dir, "missing"))); err != nil {
		t.Fatal(err)
	}
	files, _ := os.ReadDir(dir)
	if text, _ := os.ReadFile(path); string(text) != "got {env:PW}\nkilled at {env:PW}" || len(files) != 1 {
		t.Errorf("%q in %v", text, files)
	}

	var logged strings.Builder
	log := r.Logger(slog.New(slog.NewTextHandler(&logged, nil)))
	log.With("a", "hunter2Zq9").WithGroup("g").Info("hunter2Zq9", "error", errors.New("hunter2Zq9"))
	if strings.Count(logged.String(), "{env:PW}") != 3 {
		t.Error(logged.String())
	}
}

func TestThePartsOfAnErrorHaveNoSecret(t *testing.T) {
	r := redactorOf(t, "hunter2Zq9")
	for value, keepsSetting := range map[string]bool{"USER": true, "hunter2Zq9": false} {
		err := r.Error(remedy.With(errors.New("hunter2Zq9 is wrong"), remedy.Textf("set %s", remedy.Set("login", value))))
		stored, _ := json.Marshal(remedy.Describe(err))
		if text := string(stored); strings.Contains(text, "hunter") || strings.Contains(text, `"flag":"login"`) != keepsSetting {
			t.Error(text)
		}
	}
}
