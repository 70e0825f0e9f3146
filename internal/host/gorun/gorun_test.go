package gorun

import (
	"fmt"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for line, want := range map[string]string{
		"go run ./cmd/kv -v a.go":                          `kv "" [] [./cmd/kv] [-v a.go]`,
		"go run -tags a,b --race -ldflags=-s . run":        ` "" [-tags=a,b -race -ldflags=-s] [.] [run]`,
		"go -C db run . x":                                 `db "db" [] [.] [x]`,
		"/usr/bin/go run -C=db ./cmd/server":               `server "db" [] [./cmd/server] []`,
		"go1.27.0 run store/main.go store/log.go x b.go":   `store "" [] [store/main.go store/log.go] [x b.go]`,
		"go run kv.go":                                     `kv "" [] [kv.go] []`,
		"go run example.com/nats-server/v2@v2.10.22 -js":   `nats-server "" [] [example.com/nats-server/v2@v2.10.22] [-js]`,
		"go run -- example.com/db/cmd/dbd@latest --name a": `dbd "" [] [example.com/db/cmd/dbd@latest] [--name a]`,
	} {
		c, err := Parse(strings.Fields(line))
		if err != nil || c == nil {
			t.Errorf("%s: %v, %v", line, c, err)
			continue
		}
		if got := fmt.Sprintf("%s %q %v %v %v", c.Name(), c.Dir, c.Flags, c.Package, c.Args); got != want {
			t.Errorf("%s:\n got %s\nwant %s", line, got, want)
		}
	}
}

func TestOtherCommandsAndMistakes(t *testing.T) {
	for line, wrong := range map[string]bool{
		"": false, "go": false, "go tool kv": false, "gofmt run .": false, "cargo run .": false,
		"go run": true, "go run -race": true, "go run -tags": true,
	} {
		if c, err := Parse(strings.Fields(line)); c != nil || (err != nil) != wrong {
			t.Errorf("%q: %v, %v", line, c, err)
		}
	}
}

func TestOnlyImportPathsHaveVersions(t *testing.T) {
	for name, want := range map[string]string{"example.com/kv@v1.2.3": "v1.2.3", "example.com/kv": "", "./kv@2": "", "a@b/main.go": ""} {
		if _, got := (Command{Package: []string{name}}).Versioned(); got != want {
			t.Errorf("%s has the version %q, want %q", name, got, want)
		}
	}
}
