package gobuild

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
)

// declareSources makes the cached result of a Go test depend on the server's source. "go test" notices only the files that the test
// process opens itself, and would otherwise repeat an earlier pass after the server has changed. Opening a directory covers the
// sizes and modification times of its files.
func (b *builder) declareSources(ctx context.Context, flags, packages []string) {
	if !testing.Testing() || b.source() != "" || b.commit != "" {
		return
	}
	const paths = "{{if not .Standard}}{{.Dir}}\n{{with .Module}}{{.GoMod}}\n{{end}}" +
		"{{range .EmbedFiles}}{{$.Dir}}/{{.}}\n{{end}}{{end}}"
	args := slices.Concat([]string{"list", "-e", "-deps", "-f", paths}, flags, packages)
	listed, _ := b.tool.run(ctx, nil, args...) // the build reports errors
	for path := range strings.Lines(string(listed)) {
		if path = strings.TrimSpace(path); path == "" || b.tool.inModuleCache(path) {
			continue
		}
		if file, err := os.Open(path); err == nil {
			_ = file.Close()
		}
	}
}
