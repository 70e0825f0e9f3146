package engine

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// fake is an engine of one API version, on its own socket.
type fake struct {
	api, oldest, version string
	network              string // of the container ownID; "" if the engine does not have it
}

var ownID = strings.Repeat("0123456789abcdef", 4)

func (f fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Api-Version", f.api)
	w.Header().Set("Ostype", "linux")
	w.Header().Set("Content-Type", "application/json")
	reply := ""
	switch {
	case r.URL.Path == "/_ping":
		reply = "OK"
	case r.URL.Path == "/v"+f.api+"/version" || f.api > client.MaxAPIVersion && r.URL.Path == "/v"+client.MaxAPIVersion+"/version":
		reply = `{"Version":"` + f.version + `","ApiVersion":"` + f.api + `","MinAPIVersion":"` + f.oldest +
			`","Os":"linux","Arch":"arm64"}`
	case strings.HasSuffix(r.URL.Path, "/info"):
		reply = `{"MemTotal":4294967296,"NCPU":2,"KernelVersion":"6.1.0","CgroupVersion":"2","Driver":"overlay2","MemoryLimit":true,"CgroupDriver":"none"}`
	case strings.HasSuffix(r.URL.Path, "/containers/"+ownID+"/json") && f.network != "":
		reply = `{"Id":"` + ownID + `","HostConfig":{"NetworkMode":"` + f.network + `"}}`
	default:
		w.WriteHeader(http.StatusBadRequest)
		reply = `{"message":"client version is not supported: ` + r.URL.Path + `"}`
	}
	_, _ = w.Write([]byte(reply))
}

// serve listens on a socket in a folder with a short name, because the path of a socket has at most 107 bytes.
func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "engine")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "docker.sock")
	listener, err := net.Listen("unix", path)
	if err != nil {
		t.Skipf("needs unix sockets: %v", err)
	}
	server := &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute}
	go func() { _ = server.Serve(listener) }() // ends with Close
	t.Cleanup(func() {
		_ = server.Close()
		_ = os.RemoveAll(dir)
	})
	return path
}

// surroundings returns the environment of a machine without an engine.
func surroundings(t *testing.T, environment map[string]string) opener {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("needs unix sockets")
	}
	return opener{getenv: func(name string) string { return environment[name] }, home: t.TempDir(), goos: "linux",
		system: filepath.Join(t.TempDir(), "docker.sock"), limit: 10 * time.Second}
}

// unreachable returns the error of an open that must fail.
func unreachable(t *testing.T, o opener, want Kind, parts ...string) *Unreachable {
	t.Helper()
	e, err := o.open(t.Context())
	var u *Unreachable
	if e != nil || !errors.As(err, &u) {
		t.Fatalf("opened %v, %v", e, err)
	}
	if u.Kind() != want {
		t.Errorf("kind %d, expected %d: %v", u.Kind(), want, err)
	}
	for _, part := range append(parts, "Docker is not reachable.\n  tried  ", "\n  do     ", "capsize run raft") {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error lacks %q:\n%v", part, err)
		}
	}
	for line := range strings.Lines(err.Error()) {
		if len(line) > 200 {
			t.Errorf("a line of %d bytes: %s", len(line), line)
		}
	}
	return u
}

func TestEnginesOfManyVersions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		fake
		spoken string
	}{
		{fake{"1.40", "1.12", "19.03.15", ""}, "1.40"},
		{fake{"1.41", "1.12", "20.10.24", ""}, "1.41"},
		{fake{"1.52", "1.44", "29.0.1", ""}, "1.52"},
		{fake{"1.99", "1.50", "99.0.0", ""}, client.MaxAPIVersion}, // a future engine: the client's newest version is used
	} {
		t.Run(c.version, func(t *testing.T) {
			t.Parallel()
			o := surroundings(t, nil)
			o.system = serve(t, c.fake)
			e, err := o.open(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = e.Close() }()
			if e.API != c.spoken || e.Version != c.version || e.Host != "unix://"+o.system {
				t.Errorf("API %s, version %s, host %s", e.API, e.Version, e.Host)
			}
			if e.OS != "linux" || e.Arch != "arm64" || e.Memory != 4<<30 || e.CPUs != 2 || e.KernelVersion != "6.1.0" ||
				e.CgroupVersion != "2" || e.StorageDriver != "overlay2" || e.LimitsCPU || !e.LimitsMemory || e.Freezes {
				t.Errorf("the engine is %+v", e)
			}
		})
	}
}

func TestNoDockerAtAll(t *testing.T) {
	t.Parallel()
	o := surroundings(t, map[string]string{"XDG_RUNTIME_DIR": t.TempDir()})
	u := unreachable(t, o, Absent, "DOCKER_HOST (unset)\n", "docker.sock (no such file)", "start Docker\n")
	if len(u.Tried) != 3+len(inHome) {
		t.Errorf("tried %v", u.Tried)
	}
}

func TestPodmanIsTriedLast(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	o := surroundings(t, map[string]string{"XDG_RUNTIME_DIR": dir})
	socket := filepath.Join(dir, "podman", "podman.sock")
	if err := errors.Join(os.Mkdir(filepath.Dir(socket), 0o700), os.WriteFile(socket, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if places, _ := o.places(); places[len(places)-1].host != "unix://"+socket {
		t.Errorf("the places are %v", places)
	}
}

func TestADeadSocket(t *testing.T) {
	t.Parallel()
	o := surroundings(t, nil)
	path := serve(t, http.NotFoundHandler())
	dead := filepath.Join(filepath.Dir(path), "dead.sock")
	listener, err := net.ListenUnix("unix", &net.UnixAddr{Name: dead, Net: "unix"})
	if err != nil {
		t.Fatal(err)
	}
	listener.SetUnlinkOnClose(false)
	if err := listener.Close(); err != nil {
		t.Fatal(err)
	}
	o.system = dead
	unreachable(t, o, Dead, "the socket exists, but nothing is listening", "start Docker, which exited and left its socket behind")
}

func TestAPortNobodyListensAt(t *testing.T) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = listener.Close()
	host := "tcp://" + listener.Addr().String()
	unreachable(t, surroundings(t, map[string]string{"DOCKER_HOST": host}), Dead, "DOCKER_HOST="+host, "refused")
}

func TestASocketForOthers(t *testing.T) {
	t.Parallel()
	o := surroundings(t, nil)
	o.system = serve(t, fake{"1.41", "1.12", "20.10.24", ""})
	if os.Geteuid() == 0 {
		t.Skip("root may use every socket: run the tests as another user; TestWhatADeniedSocketSays tells the rest")
	}
	if err := os.Chmod(o.system, 0); err != nil {
		t.Fatal(err)
	}
	unreachable(t, o, Denied, "permission denied")
}

func TestWhatADeniedSocketSays(t *testing.T) {
	t.Parallel()
	u := &Unreachable{Tried: []Try{{Where: "DOCKER_HOST", What: "unset"},
		{Where: "/var/run/docker.sock", What: "permission denied", Kind: Denied}, {Where: "~/x", Kind: Dead}}}
	if text := u.Error(); u.Kind() != Denied || !strings.Contains(text, "sudo usermod -aG docker $USER") {
		t.Errorf("%v", text)
	}
	path := serve(t, http.NotFoundHandler())
	if err := os.Chmod(path, 0o660); err != nil {
		t.Fatal(err)
	}
	if text := owner(path); runtime.GOOS != "windows" && !strings.Contains(text, "the group ") {
		t.Errorf("the owner of a socket: %q", text)
	}
}

func TestAnEngineThatIsTooOld(t *testing.T) {
	t.Parallel()
	o := surroundings(t, nil)
	o.system = serve(t, fake{"1.39", "1.12", "18.09", ""})
	unreachable(t, o, TooOld, "has API version 1.39; capsize requires version 1.40 (Docker 19.03) or later", "update Docker")
}

func TestAnEngineThatHangs(t *testing.T) {
	t.Parallel()
	for name, hangs := range map[string]string{"ping": "/_ping", "version": "/version", "info": "/info"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := surroundings(t, nil)
			release := make(chan struct{})
			o.system = serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, hangs) {
					<-release
				}
				fake{"1.41", "1.12", "20.10.24", ""}.ServeHTTP(w, r)
			}))
			t.Cleanup(func() { close(release) })
			o.limit = 200 * time.Millisecond
			unreachable(t, o, Hung, "did not respond within", "restart Docker")
		})
	}
}

func TestSomethingElseAnswers(t *testing.T) {
	t.Parallel()
	o := surroundings(t, nil)
	o.system = serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("<html>"))
	}))
	unreachable(t, o, Other, "responds, but is not a Docker engine")
}

func TestWhoeverAsksForAnEngineGetsThatOne(t *testing.T) {
	t.Parallel()
	o := surroundings(t, map[string]string{"DOCKER_HOST": "unix:///nowhere/docker.sock"})
	o.system = serve(t, fake{"1.41", "1.12", "20.10.24", ""})
	if u := unreachable(t, o, Absent, "DOCKER_HOST=unix:///nowhere/docker.sock (no such file)"); len(u.Tried) != 1 {
		t.Errorf("tried %v", u.Tried)
	}
	for _, wrong := range []struct {
		host, says string
		kind       Kind
	}{{"ssh://me@there", "remote engine", Elsewhere}, {"nonsense", "invalid address: expected", Other},
		{"fd://", "unsupported scheme", Other}} {
		o.getenv = func(name string) string { return map[string]string{"DOCKER_HOST": wrong.host}[name] }
		unreachable(t, o, wrong.kind, wrong.says)
	}
}

// context writes a context of Docker's command line, as "docker context create" does.
func (o opener) context(t *testing.T, name, host string) {
	t.Helper()
	id := sha256.Sum256([]byte(name))
	folder := filepath.Join(o.home, ".docker", "contexts", "meta", hex.EncodeToString(id[:]))
	meta := fmt.Sprintf(`{"Name":%q,"Metadata":{},"Endpoints":{"docker":{"Host":%q,"SkipTLSVerify":false}}}`, name, host)
	if err := errors.Join(os.MkdirAll(folder, 0o755), os.WriteFile(filepath.Join(folder, "meta.json"), []byte(meta), 0o600),
		os.WriteFile(filepath.Join(o.home, ".docker", "config.json"), []byte(`{"currentContext":"`+name+`"}`), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func TestContexts(t *testing.T) {
	t.Parallel()
	environment := map[string]string{}
	o := surroundings(t, environment)
	usual, first, second := serve(t, fake{"1.41", "1.12", "20.10.24", ""}), serve(t, fake{"1.41", "1.12", "20.10.24", ""}),
		serve(t, fake{"1.41", "1.12", "20.10.24", ""})
	o.system = usual
	opens := func(socket string) {
		t.Helper()
		e, err := o.open(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = e.Close() }()
		if e.Host != "unix://"+socket {
			t.Errorf("opened %s, expected %s", e.Host, socket)
		}
	}
	opens(usual)
	o.context(t, "second", "unix://"+second)
	o.context(t, "first", "unix://"+first) // the current one
	opens(first)
	environment["DOCKER_CONTEXT"] = "second"
	opens(second)
	environment["DOCKER_CONTEXT"] = "default"
	opens(usual)
	environment["DOCKER_CONTEXT"] = "none"
	if u := unreachable(t, o, Other, "DOCKER_CONTEXT=none (no such context)"); len(u.Tried) != 1 {
		t.Errorf("tried %v", u.Tried)
	}
	delete(environment, "DOCKER_CONTEXT")
	o.context(t, "gone", "unix:///nowhere/docker.sock")
	opens(usual)
}

// addressed is a connection that is never used.
type addressed struct {
	net.Conn
	local, remote string
}

func (a addressed) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.ParseIP(a.local)} }
func (a addressed) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(a.remote)} }

func TestWhereAnEngineIs(t *testing.T) {
	t.Parallel()
	for conn, here := range map[addressed]bool{
		{nil, "127.0.0.1", "127.0.0.1"}:     true,
		{nil, "::1", "::1"}:                 true,
		{nil, "192.168.1.5", "192.168.1.5"}: true,
		{nil, "172.17.0.3", "172.17.0.2"}:   false, // a service of a CI job
	} {
		if onThisMachine(conn) != here {
			t.Errorf("from %s to %s: expected %v", conn.local, conn.remote, here)
		}
	}
}

func TestWhetherThisProcessIsInAContainer(t *testing.T) {
	t.Parallel()
	const host = "612 580 254:1 /var/lib/docker/containers/%s/mounts /var/lib/docker/containers/%[1]s/mounts rw - ext4 /dev/x rw\n"
	const inside = "612 580 254:1 /var/lib/docker/containers/%s/hostname /etc/hostname rw,relatime - ext4 /dev/x rw\n"
	other := strings.Repeat("f", 64)
	for _, c := range []struct{ mounts, network, want string }{
		{host, "bridge", ""},
		{inside, "bridge", ownID},
		{inside, "host", ""}, // there 127.0.0.1 is that of the engine
		{inside, "container:" + other, other},
		{inside, "", ""}, // it is a container of another engine
	} {
		o := surroundings(t, nil)
		o.system = serve(t, fake{"1.41", "1.12", "20.10.24", c.network})
		o.mounts = filepath.Join(t.TempDir(), "mountinfo")
		if err := os.WriteFile(o.mounts, fmt.Appendf(nil, c.mounts, ownID), 0o600); err != nil {
			t.Fatal(err)
		}
		e, err := o.open(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if e.Container != c.want {
			t.Errorf("%+v: found the container %q", c, e.Container)
		}
		_ = e.Close()
	}
}

func TestAnEngineInTheHomeDirectory(t *testing.T) {
	t.Parallel()
	o := surroundings(t, nil)
	path := filepath.Join(o.home, inHome[len(inHome)-1])
	elsewhere := serve(t, fake{"1.52", "1.44", "29.0.1", ""})
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.Symlink(elsewhere, path)); err != nil {
		t.Fatal(err)
	}
	e, err := o.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if e.Host != "unix://"+path {
		t.Errorf("opened %s", e.Host)
	}
	_ = e.Close()
}

func TestACanceledOpen(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := surroundings(t, nil).open(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

// TestTheEngineOfThisMachine connects to the real engine.
func TestTheEngineOfThisMachine(t *testing.T) {
	testtier.System(t)
	e, err := Open(t.Context())
	if err != nil {
		t.Fatalf("this test requires Docker: %v", err)
	}
	defer func() { _ = e.Close() }()
	if e.Version == "" || e.API < "1.40" || e.Arch == "" || e.Memory < 1<<28 || e.CPUs < 1 || e.KernelVersion == "" ||
		e.StorageDriver == "" {
		t.Errorf("the engine is %+v", e)
	}
}
