package nodes

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestSparesStayInTheirSubnetAndAvoidWhatIsTaken(t *testing.T) {
	ip := netip.MustParseAddr
	pool := addressPool{
		subnets: []project.Subnet{{Prefix: netip.MustParsePrefix("10.1.0.16/28"), Gateway: ip("10.1.0.30")}},
		taken:   []netip.Addr{ip("10.1.0.18"), ip("10.1.0.19"), ip("10.1.0.20"), ip("10.1.0.28")},
	}
	for _, c := range []struct{ first, want string }{
		{"10.1.0.18", "[10.1.0.26 10.1.0.27 10.1.0.29]"},
		{"10.1.0.19", "[10.1.0.23 10.1.0.24 10.1.0.25]"},
		{"10.1.0.20", "[]"},
		{"172.18.0.2", "[172.18.0.252 172.18.0.253 172.18.0.254]"},
	} {
		if got := fmt.Sprint(pool.take(ip(c.first))); got != c.want {
			t.Errorf("%s got the spares %s, want %s", c.first, got, c.want)
		}
	}
}
