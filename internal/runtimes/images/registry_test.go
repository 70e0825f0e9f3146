package images

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

func TestNamesWithARegistry(t *testing.T) {
	t.Setenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", "")
	t.Setenv("HOME", t.TempDir())
	t.Setenv("USERPROFILE", os.Getenv("HOME"))
	for _, c := range []struct{ image, full, mirrored string }{
		{"redis:7.4.11", "index.docker.io/library/redis:7.4.11", "mirror.example/hub/redis:7.4.11"},
		{"capsize-sandbox:12ab", "index.docker.io/library/capsize-sandbox:12ab", "mirror.example/hub/capsize-sandbox:12ab"},
		{"apache/zookeeper", "index.docker.io/apache/zookeeper", "mirror.example/hub/apache/zookeeper"},
		{"gcr.io/etcd-development/etcd:v3.6.14", "gcr.io/etcd-development/etcd:v3.6.14", "gcr.io/etcd-development/etcd:v3.6.14"},
		{"127.0.0.1:5000/redis", "127.0.0.1:5000/redis", "127.0.0.1:5000/redis"},
	} {
		if full := FullName(c.image); full != c.full {
			t.Errorf("%s: the full name is %s", c.image, full)
		}
		if name := imagename.Mirrored(c.image); name != c.image {
			t.Errorf("%s without a mirror: %s", c.image, name)
		}
	}
	if err := os.WriteFile(filepath.Join(os.Getenv("HOME"), ".testcontainers.properties"),
		[]byte("hub.image.name.prefix=mirror.example/hub/\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if name := imagename.Mirrored("redis"); name != "mirror.example/hub/redis" {
		t.Errorf("with a mirror in the properties of Testcontainers: %s", name)
	}
}

const (
	user, password = "capsize", "secret"
	// passwords is the file with this user, as htpasswd -nbB writes it.
	passwords = user + ":$2y$05$lxFC8pmLn0NLKrO/EXMIIurYS3THHvEnwotqY34V6xRXpUY9iz8ZK\n"
)

// startRegistry starts a registry on this machine that only lets in the user, and returns its address.
func startRegistry(t *testing.T) string {
	t.Helper()
	testtier.System(t)
	program, err := exec.LookPath("docker-registry")
	if err != nil {
		t.Fatal("needs a registry: apt-get install docker-registry")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address, folder := listener.Addr().String(), t.TempDir()
	_ = listener.Close()
	config := fmt.Sprintf("version: 0.1\nlog: {level: error}\nstorage: {filesystem: {rootdirectory: %s}}\nhttp: {addr: %q}\n"+
		"auth: {htpasswd: {realm: test, path: %s}}\n", folder, address, filepath.Join(folder, "passwords"))
	for name, text := range map[string]string{"config.yml": config, "passwords": passwords} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	server := exec.Command(program, "serve", filepath.Join(folder, "config.yml"))
	server.Stderr = t.Output()
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		response, err := http.Get("http://" + address + "/v2/")
		if err == nil {
			_ = response.Body.Close()
			return address
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// publish makes a small image, pushes it to a registry, and removes it from the engine.
func publish(t *testing.T, e *engine.Engine, name string) {
	t.Helper()
	if err := load(t.Context(), e, name, nil, func(to io.Writer) error {
		return writeFiles(to, map[string][]byte{"name": []byte(name)})
	}); err != nil {
		t.Fatal(err)
	}
	remove(t, e, name)
	auth, err := login(name)
	if err != nil {
		t.Fatal(err)
	}
	pushed, err := e.ImagePush(t.Context(), name, client.ImagePushOptions{RegistryAuth: auth})
	if err != nil {
		t.Fatal(err)
	}
	if err := read(t.Context(), pushed, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := e.ImageRemove(t.Context(), name, client.ImageRemoveOptions{}); err != nil {
		t.Fatal(err)
	}
}

// loggedIn writes the configuration that "docker login" writes, and makes it that of this process.
func loggedIn(t *testing.T, registry string) {
	t.Helper()
	folder := t.TempDir()
	config := fmt.Sprintf(`{"auths":{%q:{"auth":%q}}}`, registry, base64.StdEncoding.EncodeToString([]byte(user+":"+password)))
	if err := os.WriteFile(filepath.Join(folder, "config.json"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_CONFIG", folder)
}

func TestPullsWithALoginAndAMirror(t *testing.T) {
	e := docker(t)
	registry := startRegistry(t)
	private, mirrored := registry+"/capsize-test-private:v1", registry+"/hub/capsize-test-mirrored:v1"
	loggedIn(t, registry)
	publish(t, e, private)
	publish(t, e, mirrored)
	t.Setenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", registry+"/hub")
	for image, want := range map[string]string{private: private, "capsize-test-mirrored:v1": mirrored} {
		found, err := Resolve(t.Context(), e, image, "", nil)
		if err != nil || found.Ref != want || !strings.Contains(found.Digest, "@sha256:") {
			t.Errorf("%s: %+v, %v", image, found, err)
		}
	}
	if _, err := e.ImageRemove(context.WithoutCancel(t.Context()), private, client.ImageRemoveOptions{}); err != nil {
		t.Fatal(err)
	}
	loggedIn(t, "another.example")
	if _, err := Resolve(t.Context(), e, private, "", nil); err == nil || !strings.Contains(err.Error(), "no basic auth credentials") {
		t.Errorf("without a login: %v", err)
	}
	t.Setenv("DOCKER_AUTH_CONFIG", fmt.Sprintf(`{"auths":{%q:{"username":%q,"password":%q}}}`, registry, user, password))
	if _, err := Resolve(t.Context(), e, private, "", nil); err != nil {
		t.Errorf("with DOCKER_AUTH_CONFIG: %v", err)
	}
}
