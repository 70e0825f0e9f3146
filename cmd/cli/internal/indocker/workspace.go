package indocker

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/envfile"
	"github.com/capsize-dev/capsize/internal/host/projectdir"
	"github.com/capsize-dev/capsize/internal/series/trust"
)

// workspace is what the container gets of the host. Each path is the same on both.
type workspace struct {
	dir       string            // the current directory
	shared    []string          // the user's own files
	internal  []string          // the trust store and Go's module cache
	variables map[string]string // they override those of the host
}

func findWorkspace(ctx context.Context, paths []string) (w workspace, err error) {
	if w.dir, err = os.Getwd(); err != nil {
		return w, err
	}
	w.dir = projectdir.Resolve(w.dir) // trust belongs to this name
	if w.shared, err = sharedPaths(w.dir, slices.Concat(paths, filepath.SplitList(os.Getenv(envfile.ListVariable)))); err != nil {
		return w, err
	}

	config, store, err := trust.Dirs()
	if err == nil {
		err = os.MkdirAll(store, 0o700)
	}
	if err != nil {
		return w, fmt.Errorf("cannot share your trusted plans with the container: %w", err)
	}
	w.internal = []string{store}

	w.variables = goSettings(ctx)
	if modules := w.variables["GOMODCACHE"]; os.MkdirAll(modules, 0o755) == nil {
		w.internal = append(w.internal, modules)
	} else {
		delete(w.variables, "GOMODCACHE")
	}
	maps.Copy(w.variables, map[string]string{"HOME": homeDir, "GOPATH": homeDir + "/go", "XDG_CONFIG_HOME": config, "PWD": w.dir})
	return w, nil
}

func (w workspace) mounted() []string { return outermost(slices.Concat(w.shared, w.internal)) }

// systemDirs are those that the container needs for itself.
var systemDirs = []string{"/bin", "/dev", "/etc", "/lib", "/proc", "/sys", "/usr/bin", "/usr/lib", "/usr/local/go", "/run", Executable, socketPath, homeDir}

// sharedPaths returns the project of a directory, and the directories through which some further paths can be read or created.
func sharedPaths(dir string, paths []string) ([]string, error) {
	all := []string{projectdir.Of(dir)}
	for _, path := range slices.Concat(paths, localModules(dir)) {
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		if projectdir.Contains("/dev", path) { // such as /dev/stdout, which the container has too
			continue
		}
		all = append(all, existingDir(filepath.Clean(path)), existingDir(projectdir.Resolve(path)))
	}

	for _, path := range all {
		if slices.ContainsFunc(systemDirs, func(system string) bool { return projectdir.Contains(path, system) }) {
			return nil, advice.Refuse("%s cannot share %s, because that would hide the container's own files", flag, path).
				Try("run capsize in your project's directory, and create a directory for any input or output outside it")
		}
	}
	return outermost(all), nil
}

// existingDir returns the nearest directory that is or contains a path. A file cannot be mounted alone, because it could not be replaced.
func existingDir(path string) string {
	if info, err := os.Stat(path); err == nil && info.IsDir() || path == filepath.Dir(path) {
		return path
	}
	return existingDir(filepath.Dir(path))
}

// outermost sorts paths, and leaves out those that lie in another.
func outermost(paths []string) (kept []string) {
	for _, path := range slices.Sorted(slices.Values(paths)) {
		if !slices.ContainsFunc(kept, func(dir string) bool { return projectdir.Contains(dir, path) }) {
			kept = append(kept, path)
		}
	}
	return kept
}

// localModules returns the modules on this machine with which the Go module of a directory replaces its dependencies.
func localModules(dir string) (modules []string) {
	const manifest = "go.mod"
	text, err := os.ReadFile(filepath.Join(dir, manifest))
	if parent := filepath.Dir(dir); err != nil && parent != dir {
		return localModules(parent)
	}
	parsed, err := modfile.Parse(manifest, text, nil)
	if err != nil {
		return nil // the go command reports that
	}

	for _, replacement := range parsed.Replace {
		path := replacement.New.Path
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		if _, err := os.Stat(filepath.Join(path, manifest)); err == nil {
			modules = append(modules, path)
		}
	}
	return modules
}

// goSettings returns how the host's go command gets modules, including what "go env -w" has set. Without that command, it returns none.
func goSettings(ctx context.Context) map[string]string {
	cmd := exec.CommandContext(ctx, "go", "env", "-json", "GOMODCACHE", "GOPROXY", "GONOPROXY", "GOSUMDB", "GONOSUMDB", "GOPRIVATE", "GOFLAGS")
	cmd.Env = append(os.Environ(), "GOTOOLCHAIN=local") // the host need not download the project's toolchain
	output, _ := cmd.Output()

	settings := map[string]string{}
	_ = json.Unmarshal(output, &settings)
	return settings
}

// describesHost matches the variables that refer to the host's programs, files and sockets.
var describesHost = regexp.MustCompile(`^(PATH|SHELL|HOSTNAME|TMPDIR|OLDPWD|CC|CXX|VIRTUAL_ENV|PYTHONHOME|JAVA_HOME|CAPSIZE_SANDBOX|` +
	`GO(ROOT|BIN|CACHE|CACHEPROG|MODCACHE|TMPDIR|ENV|OS|ARCH)|DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS_VERIFY)|(XDG|LD|DYLD|SSH|SSL_CERT)_.*)$`)

// environ returns the container's environment. A plan or a Compose file may use any variable of the user.
func (w workspace) environ(host []string) (all []string) {
	for _, variable := range host {
		name, _, _ := strings.Cut(variable, "=")
		if _, isOverridden := w.variables[name]; !isOverridden && !describesHost.MatchString(name) {
			all = append(all, variable)
		}
	}
	for name, value := range w.variables {
		all = append(all, name+"="+value)
	}
	return all
}
