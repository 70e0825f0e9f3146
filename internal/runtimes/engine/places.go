package engine

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// place is an address at which an engine may listen.
type place struct {
	name string // as shown to users
	host string // in the form of DOCKER_HOST
}

// places returns the places to try, in order, and the results that are known without trying.
func (o opener) places() ([]place, []Try) {
	if host := o.getenv("DOCKER_HOST"); host != "" {
		return []place{{"DOCKER_HOST=" + host, host}}, nil
	}
	places, tried := o.usualPlaces(), []Try{{Where: "DOCKER_HOST", What: "unset"}}
	given, chosen := o.getenv("DOCKER_CONTEXT"), o.currentContext()
	switch {
	case given == "default" || given == "" && chosen == "":
		return places, tried
	case given != "":
		return o.contextPlace("DOCKER_CONTEXT="+given, given)
	}
	first, failed := o.contextPlace("docker context "+chosen, chosen)
	return append(first, places...), append(tried, failed...)
}

// contextPlace returns the place of a context of Docker's command line, or why there is none.
func (o opener) contextPlace(where, name string) ([]place, []Try) {
	host, err := o.ofContext(name)
	if err != nil {
		return nil, []Try{{Where: where, What: err.Error(), Kind: Other}}
	}
	return []place{{where, host}}, nil
}

// usualPlaces returns the places at which engines listen unless told otherwise.
func (o opener) usualPlaces() []place {
	if o.goos == "windows" {
		return []place{{"//./pipe/docker_engine", "npipe:////./pipe/docker_engine"}}
	}
	places := []place{{o.system, "unix://" + o.system}}
	if dir := o.getenv("XDG_RUNTIME_DIR"); dir != "" {
		places = append(places, place{"$XDG_RUNTIME_DIR/docker.sock", "unix://" + filepath.Join(dir, "docker.sock")})
	}
	if o.home != "" {
		for _, path := range inHome {
			places = append(places, place{"~/" + path, "unix://" + filepath.Join(o.home, path)})
		}
	}
	return append(places, o.podmanPlaces()...)
}

// podmanPlaces returns the sockets of rootless Podman, of its virtual machine on a Mac, and of rootful Podman. It leaves out those that the
// user cannot see, so that the advice for a missing engine stays about Docker.
func (o opener) podmanPlaces() (places []place) {
	own := filepath.Join(o.getenv("XDG_RUNTIME_DIR"), "podman/podman.sock")
	if o.goos == "darwin" { // where TMPDIR is private
		own = filepath.Join(o.getenv("TMPDIR"), "podman/podman-machine-default-api.sock")
	}
	for _, socket := range []string{own, filepath.Join(filepath.Dir(o.system), "podman/podman.sock")} {
		if _, err := os.Stat(socket); err == nil && filepath.IsAbs(socket) {
			places = append(places, place{socket, "unix://" + socket})
		}
	}
	return places
}

// inHome are the sockets of Docker Desktop on a Mac and on Linux, Colima, OrbStack and Rancher Desktop in the home
// directory.
var inHome = []string{".docker/run/docker.sock", ".docker/desktop/docker.sock", ".colima/default/docker.sock",
	".orbstack/run/docker.sock", ".rd/docker.sock"}

// elsewhere is the result for an engine on another machine.
const elsewhere = "remote engine: capsize cannot reach ports that are published on another machine's 127.0.0.1"

// onThisMachine reports whether a connection goes to an address of this machine: then both ends have the same one.
func onThisMachine(conn net.Conn) bool {
	here, there := conn.LocalAddr().(*net.TCPAddr), conn.RemoteAddr().(*net.TCPAddr)
	return there.IP.IsLoopback() || there.IP.Equal(here.IP)
}

// reach tests whether a process listens at the place. Its results say more than the client's errors do.
func (p place) reach(ctx context.Context, limit time.Duration) (Kind, string) {
	scheme, address, ok := strings.Cut(p.host, "://")
	if !ok {
		return Other, "invalid address: expected a form such as unix:///var/run/docker.sock or tcp://10.0.0.1:2375"
	}
	switch scheme {
	case "npipe":
		return fine, "" // the client can connect to named pipes, and package net cannot
	case "unix", "tcp", "http", "https":
	case "ssh":
		return Elsewhere, elsewhere
	default:
		return Other, "unsupported scheme " + scheme + "://"
	}
	network := "tcp"
	if scheme == "unix" {
		network = scheme
	}
	dialer := net.Dialer{Timeout: limit}
	conn, err := dialer.DialContext(ctx, network, address)
	if err == nil {
		_ = conn.Close() // only a test
		if network == "tcp" && !onThisMachine(conn) {
			return Elsewhere, elsewhere
		}
		return fine, ""
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return Absent, "no such file"
	case errors.Is(err, fs.ErrPermission):
		return Denied, "permission denied" + owner(address)
	case errors.Is(err, syscall.ECONNREFUSED) && network == "unix":
		return Dead, "the socket exists, but nothing is listening"
	case errors.Is(err, syscall.ECONNREFUSED):
		return Dead, "connection refused"
	}
	var operation *net.OpError
	if errors.As(err, &operation) && !operation.Timeout() {
		return Other, operation.Err.Error()
	}
	return outcome(err, limit)
}
