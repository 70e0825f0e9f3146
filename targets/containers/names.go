package containers

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkResolver returns an error if the services of a Compose project could not resolve each other's names. A project's nodes can reach
// only each other, so the engine has to serve DNS inside each sandbox. Docker does that, whereas Podman serves it on the host.
func (d *docker) checkResolver(ctx context.Context, sandbox string) error {
	config, _ := d.readFile(ctx, sandbox, "/etc/resolv.conf") // without it, there is no reason to refuse
	server := firstNameserver(string(config))
	if !server.IsValid() || server.IsLoopback() {
		return nil
	}
	return advice.Error{
		Err: errors.New("the services of a Compose project cannot resolve each other's names on this container engine"),
		Why: fmt.Sprintf("its DNS server is outside the containers, at %s, and capsize isolates a project from the host", server),
	}.Tryf("use %s for Compose projects", remedy.Set("runtime", "native"))
}

// firstNameserver returns the zero value if a resolv.conf names no server.
func firstNameserver(config string) netip.Addr {
	for line := range strings.Lines(config) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[0] == "nameserver" {
			server, _ := netip.ParseAddr(fields[1])
			return server
		}
	}
	return netip.Addr{}
}
