package gobuild

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/simulation/guest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// isolate gives a test empty caches for servers and modules, and a module proxy in the directory that it returns. Compiled packages
// stay shared.
func isolate(t *testing.T) (proxy string) {
	t.Helper()
	testtier.System(t)
	compiled, err := exec.Command("go", "env", "GOCACHE").Output()
	if err != nil {
		t.Fatalf("this test requires the go command: %v", err)
	}
	proxy = t.TempDir()
	for name, value := range map[string]string{
		"GOCACHE": strings.TrimSpace(string(compiled)), "XDG_CACHE_HOME": t.TempDir(), "GOMODCACHE": t.TempDir(),
		"GOPROXY": "file://" + proxy, "GOSUMDB": "off", "GOTOOLCHAIN": "local", "CGO_ENABLED": "0",
	} {
		t.Setenv(name, value)
	}
	t.Cleanup(func() { _ = exec.Command("go", "clean", "-modcache").Run() }) // its files are read-only
	newProcess()
	return proxy
}

// newProcess forgets what this process has built.
func newProcess() {
	outcomes.Clear()
	resolved.Clear()
}

type files map[string]string

func (f files) writeTo(t *testing.T, dir string) string {
	t.Helper()
	for name, text := range f {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// publish adds a version of a module to a proxy.
func (f files) publish(t *testing.T, proxy, path, version string) {
	t.Helper()
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range f {
		file, err := w.Create(path + "@" + version + "/" + name)
		if err != nil {
			t.Fatal(err)
		}
		_, _ = file.Write([]byte(text))
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(proxy, path, "@v")
	list, _ := os.ReadFile(filepath.Join(dir, "list"))
	files{
		"list": string(list) + version + "\n", version + ".info": fmt.Sprintf(`{"Version":%q}`, version),
		version + ".mod": f["go.mod"], version + ".zip": archive.String(),
	}.writeTo(t, dir)
}

const goMod = "module example.com/db\n\ngo 1.27\n"

func printing(expression string) string {
	return "package main\n\nfunc main() { print(" + expression + ") }\n"
}

func request(t *testing.T, runtime, line string) Request {
	t.Helper()
	c, err := gorun.Parse(strings.Fields(line))
	if err != nil {
		t.Fatal(err)
	}
	return Request{Command: *c, Name: "db", Runtime: runtime}
}

func mustBuild(t *testing.T, runtime, line string) harness.Executable {
	t.Helper()
	server, err := Build(t.Context(), request(t, runtime, line), func(string) {})
	if err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	return server
}

func wantOutput(t *testing.T, server harness.Executable, want string) {
	t.Helper()
	if got, err := exec.Command(server.Path).CombinedOutput(); string(got) != want || err != nil {
		t.Errorf("the server printed %q (%v), want %q", got, err, want)
	}
}

func TestDirectoryIsBuiltOncePerProcess(t *testing.T) {
	isolate(t)
	source := files{"go.mod": goMod, "main.go": printing(`"old"`)}
	t.Chdir(source.writeTo(t, t.TempDir()))
	old := mustBuild(t, harness.NativeRuntime, "go run .")
	content, _ := os.ReadFile(old.Path)
	if fmt.Sprintf("%x", sha256.Sum256(content)) != old.SHA256 || !strings.HasPrefix(old.GoVersion, "go1.") || old.Source != "" {
		t.Errorf("wrong description: %+v", old)
	}
	if elsewhere := mustBuild(t, harness.NativeRuntime, "go -C "+source.writeTo(t, t.TempDir())+" run ."); elsewhere != old {
		t.Errorf("the same source gave %+v and %+v", old, elsewhere)
	}

	files{"main.go": printing(`"new"`)}.writeTo(t, ".")
	wantOutput(t, mustBuild(t, harness.NativeRuntime, "go run ."), "old")
	newProcess()
	wantOutput(t, mustBuild(t, harness.NativeRuntime, "go run ."), "new")
	wantOutput(t, old, "old") // another process may still be using it

	if err := os.RemoveAll(os.Getenv("XDG_CACHE_HOME")); err != nil {
		t.Fatal(err)
	}
	wantOutput(t, mustBuild(t, harness.NativeRuntime, "go run ."), "new")
}

// publishDB publishes a server whose go.mod replaces a dependency with a directory that is not published, as etcd's does.
func publishDB(t *testing.T, proxy, version, goLine string) {
	t.Helper()
	files{"go.mod": "module example.com/api\n", "api.go": "package api\n\nconst Version = `" + version + "`\n"}.
		publish(t, proxy, "example.com/api", version)
	files{
		"go.mod": "module example.com/db\n\ngo " + goLine + "\n\nrequire example.com/api " + version +
			"\n\nreplace example.com/api => ../api\n",
		"cmd/db/main.go": "package main\n\nimport \"example.com/api\"\n\nfunc main() { print(api.Version) }\n",
	}.publish(t, proxy, "example.com/db", version)
}

func TestPublishedVersionIsBuiltOnceAndWorksOffline(t *testing.T) {
	proxy := isolate(t)
	publishDB(t, proxy, "v1.0.0", "1.21")
	publishDB(t, proxy, "v1.1.0", "1.26")

	// Calls of build share nothing but the cache directory, like separate processes.
	var builds atomic.Int32
	var processes sync.WaitGroup
	r := request(t, harness.NativeRuntime, "go run example.com/db/cmd/db@v1.0.0")
	r.Dir = t.TempDir()
	for range 3 {
		processes.Go(func() {
			_, err := build(t.Context(), r, func(detail string) {
				if detail == "compiling db" {
					builds.Add(1)
				}
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	processes.Wait()
	if builds.Load() != 1 {
		t.Errorf("three processes made %d builds", builds.Load())
	}

	latest := mustBuild(t, harness.NativeRuntime, "go run example.com/db/cmd/db@latest")
	wantOutput(t, latest, "v1.1.0")
	version, err := Resolve(t.Context(), "example.com/db/cmd/db", "v1.0")
	if version != "v1.0.0" || latest.Source != "example.com/db/cmd/db@v1.1.0" {
		t.Errorf("v1.0 is %s (%v), and latest is %s", version, err, latest.Source)
	}

	t.Setenv("GOPROXY", "off")
	if err := exec.Command("go", "clean", "-modcache").Run(); err != nil {
		t.Fatal(err)
	}
	newProcess()
	wantOutput(t, mustBuild(t, harness.NativeRuntime, "go run example.com/db/cmd/db@v1.0.0"), "v1.0.0")
	_, err = Build(t.Context(), request(t, harness.NativeRuntime, "go run example.com/db/cmd/db@v1.2.0"), func(string) {})
	if err == nil || errors.Is(err, harness.ErrRefused) || !strings.Contains(err.Error(), "check the network") {
		t.Errorf("a version that is not cached: %v", err)
	}
}

func TestAPackageIsFoundAlthoughTheFallbackOfTheProxyFails(t *testing.T) {
	proxy := isolate(t)
	publishDB(t, proxy, "v1.0.0", "1.21")
	fallback := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer fallback.Close()
	t.Setenv("GOPROXY", "file://"+proxy+","+fallback.URL)

	if version, err := Resolve(t.Context(), "example.com/db/cmd/db", "latest"); version != "v1.0.0" || err != nil {
		t.Errorf("the latest version is %q (%v), want v1.0.0", version, err)
	}
}

func TestEveryKindOfPackageGetsTheSimulator(t *testing.T) {
	proxy := isolate(t)
	publishDB(t, proxy, "v1.0.0", "1.21")
	t.Chdir(files{
		"go.mod": "module example.com/own\n\ngo 1.27\n\nrequire example.com/db v1.0.0\n", "cmd/main.go": printing("1"),
	}.writeTo(t, t.TempDir()))
	if output, err := exec.Command("go", "get", "example.com/db/cmd/db@v1.0.0").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}

	for _, name := range []string{"./cmd", "cmd/main.go", "example.com/db/cmd/db", "example.com/db/cmd/db@v1.0.0"} {
		content, err := os.ReadFile(mustBuild(t, harness.VirtualRuntime, "go run "+name).Path)
		if err != nil || !bytes.Contains(content, []byte("capsize/kernel.")) {
			t.Errorf("%s was built without the kernel (%v)", name, err)
		}
	}
	ordinary, _ := os.ReadFile(mustBuild(t, harness.ContainerRuntime, "go run ./cmd").Path)
	if bytes.Contains(ordinary, []byte("capsize/kernel.")) {
		t.Error("the server for containers has the kernel")
	}

	t.Setenv("GOFLAGS", "-tags=mine")
	info, err := buildinfo.ReadFile(mustBuild(t, harness.VirtualRuntime, "go run -ldflags=-s ./cmd").Path)
	if err != nil || !strings.Contains(info.String(), "-tags=mine,faketime") {
		t.Errorf("the tags were not merged (%v):\n%s", err, info)
	}
}

func TestAnUnknownReleaseOfGoFallsBackOnTheSupervisor(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("there is no supervisor")
	}
	isolate(t)
	t.Chdir(files{"go.mod": goMod, "main.go": printing("1")}.writeTo(t, t.TempDir()))
	defer func(known []string) { guest.GoVersions = known }(guest.GoVersions)
	guest.GoVersions = []string{"go1.1"}

	server := mustBuild(t, harness.VirtualRuntime, "go run .")
	if server.Supervision == nil || !strings.Contains(server.Note, "does not know the runtime of "+server.GoVersion) {
		t.Errorf("got %+v", server)
	}
	if err := exec.Command(server.Path).Run(); err != nil {
		t.Errorf("the server is not an ordinary program: %v", err)
	}
}

func TestTheRecordedToolchainIsPreferred(t *testing.T) {
	isolate(t)
	// The go command looks for a toolchain in PATH before it downloads one.
	const recorded = "go1.26.999"
	bin := files{recorded: "#!/bin/sh\necho '{\"GOVERSION\": \"" + recorded + "\"}'\n"}.writeTo(t, t.TempDir())
	if err := os.Chmod(filepath.Join(bin, recorded), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	b := &builder{Request: Request{Command: gorun.Command{Go: "go"}}, progress: func(string) {}}

	for _, c := range []struct {
		setting, pinned string
		isUsed          bool
	}{{"auto", recorded, true}, {"auto", "go1.26.998", false}, {"local", recorded, false}} {
		t.Setenv("GOTOOLCHAIN", c.setting)
		unpin := pin.Set(nil, c.pinned)
		tool, err := b.selectToolchain(t.Context(), rootDir, noWorkspace)
		unpin()
		if err != nil || (tool.release() == c.pinned) != c.isUsed {
			t.Errorf("%+v: got %s and %v", c, tool.release(), err)
		}
	}
}

func TestAssertionsThatNeedCgoAreLeftOut(t *testing.T) {
	isolate(t)
	t.Chdir(files{
		"go.mod":                   goMod,
		"main.go":                  "package main\n\nimport _ \"example.com/db/antithesis-sdk-go\"\n\nfunc main() {}\n",
		"antithesis-sdk-go/on.go":  "//go:build enable_antithesis_sdk\n\npackage sdk\n\nimport \"C\"\n",
		"antithesis-sdk-go/off.go": "//go:build !enable_antithesis_sdk\n\npackage sdk\n",
	}.writeTo(t, t.TempDir()))

	info, err := buildinfo.ReadFile(mustBuild(t, harness.VirtualRuntime, "go run .").Path)
	if err != nil || !strings.Contains(info.String(), "-tags=faketime,capsize_guest\n") {
		t.Errorf("the server does not have the simulator's other tags (%v):\n%s", err, info)
	}
}

func TestMistakesAreExplained(t *testing.T) {
	proxy := isolate(t)
	publishDB(t, proxy, "v0.9.0", "1.26")
	publishDB(t, proxy, "v1.0.0", "1.999")
	t.Chdir(files{
		"go.mod": goMod, "main.go": printing("1"), "lib/lib.go": "package lib\n", "typo/main.go": printing("missing"),
		"c/main.go":     "package main\n\nimport \"C\"\n\nfunc main() {}\n",
		"future/go.mod": "module future\n\ngo 1.999.1\n", "future/main.go": printing("1"),
	}.writeTo(t, t.TempDir()))

	for _, c := range []struct {
		line, want string
		refused    bool
	}{
		{"go run ./lib", "./lib is not a main package", true},
		{"go run ./...", "must match exactly one package", true},
		{"go run ./typo", "main.go:3:21: undefined: missing", true},
		{"go run ./c", "example.com/db/c uses cgo", true},
		{"go run -race .", "-race: it requires cgo", true},
		{"go run -overlay x .", "remove -overlay", true},
		{"go run -exec sudo .", "remove -exec", true},
		{"go -C nowhere run .", "there is no directory", true},
		{"go run example.com/db/cmd/db@v1.5.0", "cannot find version v1.5.0", true},
		{"go run example.com/db/cmd/db@v1.6.0", "use @v1.0.0, or list all versions", true},
		{"go run example.com/typo@v1.0.0", "check the spelling", true},
		{"go run example.com/db/cmd@v0.9.0", "has no package example.com/db/cmd", true},
		{"go run example.com/db/cmd/db@v1.0.0", "export GOTOOLCHAIN=go1.999.0", false},
		{"go -C future run .", "GOTOOLCHAIN=go1.", false},
		{"go1.1 run .", "the go1.1 command is not installed", false},
	} {
		runtime := harness.VirtualRuntime
		if strings.Contains(c.want, "cgo") { // a simulation would use the supervisor
			runtime = harness.ContainerRuntime
		}
		_, err := Build(t.Context(), request(t, runtime, c.line), func(string) {})
		if err == nil || !strings.Contains(err.Error(), c.want) || errors.Is(err, harness.ErrRefused) != c.refused {
			t.Errorf("%s: the error should contain %q (refused: %t), but is:\n%v", c.line, c.want, c.refused, err)
		}
	}
}

func TestUnsupportedSystems(t *testing.T) {
	for system, works := range map[string]bool{
		"simulation linux amd64": true, "simulation linux arm64": true, "simulation linux riscv64": false, "simulation darwin arm64": false,
		"native linux riscv64": true, "native windows amd64": false, "containers darwin arm64": true,
	} {
		words := strings.Fields(system)
		if err := checkSystem(words[0], words[1], words[2]); (err == nil) != works {
			t.Errorf("%s: %v", system, err)
		}
	}
	for release, works := range map[string]bool{"go1.26.0": true, "go1.27rc1": true, "go1.25.9": false, "go1.999.0": false, "devel": false} {
		if err := checkRelease(release); (err == nil) != works {
			t.Errorf("%s: %v", release, err)
		}
	}
}

func TestPruneKeepsWhatIsInUse(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	c, err := openCache()
	if err != nil {
		t.Fatal(err)
	}
	add := func(key, name string, unused time.Duration) {
		server, err := c.store(key, filepath.Join(files{name: name}.writeTo(t, t.TempDir()), name), name, harness.Executable{})
		then := time.Now().Add(-unused)
		err = errors.Join(err, os.Chtimes(filepath.Dir(server.Path), then, then), os.Chtimes(c.path(buildsDir, key+".json"), then, then))
		if err != nil {
			t.Fatal(err)
		}
	}
	add("a", "replaced", 2*keepReplaced)
	add("a", "just-replaced", time.Minute)
	add("a", "current", 2*keepReplaced)
	add("b", "forgotten", 2*keepCurrent)

	c.prune()
	paths, _ := filepath.Glob(c.path(serversDir, "*", "*"))
	var left []string
	for _, path := range paths {
		left = append(left, filepath.Base(path))
	}
	if slices.Sort(left); !slices.Equal(left, []string{"current", "just-replaced"}) {
		t.Errorf("pruning left %v", left)
	}
}
