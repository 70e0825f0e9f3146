package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCompiledModulesAreCompared(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the compiler")
	}
	released := writeModule(t, map[string]string{
		"p/p.go":          "package p; type T struct{ Kept, Lost int }; type G[A any] []A; func F(T) {}",
		"internal/i/i.go": "package i; func Private() {}",
		"cmd/main.go":     "package main; func Private() {}; func main() {}",
		"tests/a_test.go": "package tests",
	})
	current := writeModule(t, map[string]string{
		"p/p.go":          `package p; import "example.com/m/internal/q"; type T = q.T; type G[A any] = q.G[A]; func F(q.T) {}`,
		"internal/q/q.go": "package q; type T struct{ Kept int }; type G[A any] []A",
	})

	var described strings.Builder
	if err := run([]string{"describe", released}, &described); err != nil {
		t.Fatal(err)
	}
	file := writeFile(t, described.String())

	for dir, want := range map[string]string{released: "", current: "p.T.Lost: removed\n"} {
		var changes strings.Builder
		if err := run([]string{"compare", file, dir}, &changes); err != nil {
			t.Fatal(err)
		}
		if changes.String() != want {
			t.Errorf("reported %q, want %q", changes.String(), want)
		}
	}
}

func TestUnusableInputIsAnError(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the compiler")
	}
	valid := writeModule(t, map[string]string{"p.go": "package p"})
	for want, args := range map[string][]string{
		"usage":          {"compare"},
		"undefined: U":   {"describe", writeModule(t, map[string]string{"p.go": "package p; var V U"})},
		"has no package": {"describe", writeModule(t, map[string]string{"internal/p.go": "package p"})},
		"lists no names": {"compare", writeFile(t, "{}"), valid},
		"unexpected end": {"compare", writeFile(t, ""), valid},
	} {
		if err := run(args, io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func writeModule(t *testing.T, sources map[string]string) string {
	t.Helper()
	files := fstest.MapFS{"go.mod": {Data: []byte("module example.com/m\ngo 1.27\n")}}
	for name, source := range sources {
		files[name] = &fstest.MapFile{Data: []byte(source)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func writeFile(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "api.json")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}
