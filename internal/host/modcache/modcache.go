// Package modcache locates the sources of published modules.
package modcache

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"unicode"
)

// Root returns the directory of Go's module cache, or "" without a go command.
func Root(ctx context.Context) string {
	dir, _ := exec.CommandContext(ctx, "go", "env", "GOMODCACHE").Output()
	return strings.TrimSpace(string(dir))
}

// Dir returns the directory that a module has once it has been downloaded, or "" if root is "". The cache writes each capital letter as
// "!" and the small letter.
func Dir(root, module, version string) string {
	if root == "" {
		return ""
	}
	var escaped strings.Builder
	for _, r := range module + "@" + version {
		if unicode.IsUpper(r) {
			escaped.WriteByte('!')
		}
		escaped.WriteRune(unicode.ToLower(r))
	}
	return filepath.Join(root, escaped.String())
}
