package envfile

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func onlyHost(name string) (string, bool) { return "db", name == "HOST" }

func TestValuesAreData(t *testing.T) {
	const content = "\ufeff# a comment\r\n" + `URL=postgres://$HOST/app?sslmode=disable&connect_timeout=5
JAVA_OPTS=-Xms1g -Xmx1g # a comment
MOTD=hello; touch MARKER $(id)#1
export LITERAL='${HOST} it\'s' # a comment
LINES="a\n${EMPTY-b}
\$c"
EMPTY=
DEFAULTS: ${EMPTY-x},${EMPTY:-y},${EMPTY+z}
HOST
UNSET
`
	want := map[string]string{
		"URL": "postgres://db/app?sslmode=disable&connect_timeout=5", "JAVA_OPTS": "-Xms1g -Xmx1g",
		"MOTD": "hello; touch MARKER $(id)#1", "LITERAL": "${HOST} it's", "LINES": "a\nb\n$c", "EMPTY": "",
		"DEFAULTS": ",y,z", "HOST": "db",
	}
	got := map[string]string{}
	if err := Parse(content, got, onlyHost); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestErrorsNameTheLineAndNoValue(t *testing.T) {
	for content, want := range map[string]string{
		"A=1\nhunter2 b\n":                        "line 2: expected NAME=VALUE",
		"\nA=\"hunter2\n":                         "line 2: the value has no closing quote",
		"A=" + strings.Repeat("${A-", 300):        "a line has 300 variables, but the limit is 256",
		"A=ab\n" + strings.Repeat("A=$A$A\n", 64): "the expanded values are larger than the limit of 4 MB",
	} {
		if err := Parse(content, map[string]string{}, onlyHost); err == nil || err.Error() != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestFilesStayOutOfTheEnvironment(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, content := range map[string]string{DotEnv: "EXPORTED=file\nBASE=base\n", "app.env": "PATH=/$BASE\n"} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("EXPORTED", "shell")
	t.Setenv(ListVariable, "app.env"+string(filepath.ListSeparator)+DotEnv)

	if Get("EXPORTED") != "shell" || Get("PATH") != "/base" || os.Getenv("PATH") == "/base" {
		t.Errorf("EXPORTED is %q and PATH is %q", Get("EXPORTED"), Get("PATH"))
	}

	t.Setenv(ListVariable, "missing.env")
	if err := Load(); err == nil || !strings.Contains(err.Error(), "missing.env") {
		t.Errorf("got %v", err)
	}
}
