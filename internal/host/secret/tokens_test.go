package secret

import (
	"crypto/sha256"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestATokenIsFoundInEverySpelling(t *testing.T) {
	x := tokenIndex{limit: 10}
	for _, token := range []string{"Zk3+q/8Lw0aXr7Tt5vB2nQ==", "tok-1234", "tok-12345", "pre%3Descaped-77", "Bearer"} {
		x.add(token, "{t}")
	}
	for text, want := range map[string]string{
		`{"a": "Bearer Zk3+q/8Lw0aXr7Tt5vB2nQ=="}`:         `{"a": "Bearer {t}"}`,
		`/a%20b?t=Zk3%2Bq%2f8Lw0aXr7Tt5vB2nQ%3D%3D;n=1`:    `/a%20b?t={t};n=1`,
		`Zk3%252Bq%252F8Lw0aXr7Tt5vB2nQ%253D%253D`:         `{t}`,
		`"Zk3\u002bq\/8Lw0aXr7Tt5vB2nQ==\\"`:               `"{t}\\"`,
		`<p>Zk3&#43;q&#x2F;8Lw0aXr7Tt5vB2nQ&#61;&#61;</p>`: `<p>{t}</p>`,
		`Zk3+q/8Lw0aXr7Tt5... and Zk3+q/8Lw0…`:             `{t}... and {t}…`,
		`tok-1234 tok-12345 tok-1239`:                      `{t} {t} tok-1239`,
		`pre%3Descaped-77 pre=escaped-77`:                  `{t} {t}`,
		`Zk3+q/8L is only its start`:                       `Zk3+q/8L is only its start`,
	} {
		if got := x.replace(text); got != want {
			t.Errorf("%s became %s, want %s", text, got, want)
		}
	}
	if length, _ := x.continuation("t=Zk3+", "q/8Lw0aXr7Tt5vB2nQ== and more"); length != len("q/8Lw0aXr7Tt5vB2nQ==") {
		t.Errorf("%d bytes continue the token", length)
	}
}

func numberedToken(n int) string { return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, n))) }

func TestOnlyTheOldestTokensAreForgotten(t *testing.T) {
	const limit, count = 1000, 10_500
	x := tokenIndex{limit: limit}
	for n := range count {
		x.add(numberedToken(n), "{t}")
	}
	for n := count - limit; n < count; n++ {
		if got := x.replace(numberedToken(n)); got != "{t}" {
			t.Fatalf("token %d became %s", n, got)
		}
	}
	if kept := len(x.current.prefixes) + len(x.older.prefixes); kept > 2*limit {
		t.Errorf("%d tokens are kept", kept)
	}
}

func TestALoggerRedactsWhatIsLearnedLater(t *testing.T) {
	var logged strings.Builder
	log := New().Logger(slog.New(slog.NewTextHandler(&logged, nil)))
	LearnToken("learned-after-the-logger", "{t}")
	log.Info("got learned-after-the-logger")
	if !strings.Contains(logged.String(), "got {t}") {
		t.Error(logged.String())
	}
}

func BenchmarkALogWithManyTokens(b *testing.B) {
	x := tokenIndex{limit: generationSize}
	for n := range 2 * generationSize {
		x.add(numberedToken(n), "{t}")
	}
	line := `10.0.0.1 "GET /orders/30000017?q=a%20b HTTP/1.1" 200 trace=` + numberedToken(-1) + " Bearer " + numberedToken(7) + "\n"
	b.SetBytes(int64(len(line)))
	for b.Loop() {
		x.replace(line)
	}
}

func TestLearnKeepsFewPatterns(t *testing.T) {
	for n := range 2 * maxPatterns {
		Learn(numberedToken(n), "{t}")
	}
	last := numberedToken(2*maxPatterns - 1)
	if got := New().Redact(numberedToken(0) + " " + last); got != "{t} {t}" || isLearned[last] {
		t.Errorf("got %s, with %d patterns", got, len(isLearned))
	}
}
