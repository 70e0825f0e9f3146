package containers_test

import (
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/capsize-dev/capsize/targets/containers"
)

func TestANodeReachesOnlyItsCluster(t *testing.T) {
	t.Parallel()
	n1 := startSpec(t, 2, serving(visitor), containers.Start).Node("n1")
	until(t, "the peer serves", func() bool { return visits(t.Context(), n1, "tcp n2") == "ok\n" })

	// Docker gives the host the first address of the cluster's network.
	gateway := netip.PrefixFrom(n1.IP(), 24).Masked().Addr().Next()
	onHost, err := net.Listen("tcp", net.JoinHostPort(gateway.String(), fmt.Sprint(visitPort)))
	if err != nil {
		t.Skip("the engine's bridges are not in this network namespace:", err)
	}
	defer func() { _ = onHost.Close() }()
	if said := visits(t.Context(), n1, "tcp "+gateway.String()); said == "ok\n" {
		t.Errorf("n1 has connected to the host at %s", gateway)
	}
}
