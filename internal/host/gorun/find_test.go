package gorun

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindServers(t *testing.T) {
	t.Chdir(t.TempDir())
	program := &fstest.MapFile{Data: []byte("package main")}
	err := os.CopyFS(".", fstest.MapFS{
		"go.mod": {}, "cmd/client/main.go": program, "cmd/kv/main.go": program, "cmd/kvserver/main.go": program,
		"second/go.mod": {}, "second/app/main.go": program,
		"vendor/other/main.go": program, "checks/main_test.go": program, "store/store.go": {Data: []byte("package store")},
	})
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, command := range FindServers() {
		got = append(got, strings.Join(command, " "))
	}
	if want := "go run ./cmd/kvserver, go run ./cmd/kv, go -C second run ./app, go run ./cmd/client"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
