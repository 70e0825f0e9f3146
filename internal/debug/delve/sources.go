package delve

import (
	"context"
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/host/modcache"
)

// rule tells Delve where the source files are whose names begin with From.
type rule struct {
	From string `json:"to"` // editors name the two sides from their own point of view
	To   string `json:"from"`
}

// sourceRules returns the rules for an executable that was built with -trimpath, as every simulated server is. The names of its files
// begin with a module instead of a directory. Delve uses the first rule that matches.
func sourceRules(ctx context.Context, executable string, published []string) []rule {
	build, err := buildinfo.ReadFile(executable)
	if err != nil || !slices.Contains(build.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"}) {
		return nil
	}

	var rules []rule
	add := func(from, dir string) {
		if info, err := os.Stat(dir); err == nil && info.IsDir() {
			rules = append(rules, rule{From: from, To: dir})
		}
	}

	cache := modcache.Root(ctx)
	for _, m := range build.Deps {
		if m.Replace != nil {
			add(m.Path+"@"+m.Version, moduleDir(ctx, m.Path))
		} else {
			add(m.Path+"@"+m.Version, modcache.Dir(cache, m.Path, m.Version))
		}
	}

	mainDir := moduleDir(ctx, build.Main.Path)
	for _, source := range published {
		if pkg, version, _ := strings.Cut(source, "@"); pkg == build.Path {
			mainDir = modcache.Dir(cache, build.Main.Path, version)
		}
	}
	if build.Main.Path != "" {
		add(build.Main.Path, mainDir)
	}

	if root := goEnv(ctx, "GOROOT"); root != "" {
		packages, _ := os.ReadDir(filepath.Join(root, "src"))
		for _, p := range packages {
			add(p.Name(), filepath.Join(root, "src", p.Name()))
		}
	}
	return rules
}

// moduleDir returns the directory of a module that the current directory's module uses, or "".
func moduleDir(ctx context.Context, module string) string {
	dir, _ := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "--", module).Output()
	return strings.TrimSpace(string(dir))
}
