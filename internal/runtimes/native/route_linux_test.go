package native_test

import (
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/runtimes/native/nativetest"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// The test only looks routes up, for an address that is reserved for documentation. It sends nothing.
func TestTheDefaultRouteLeadsNowhere(t *testing.T) {
	nativetest.Need(testtier.System(t), "ip")
	c := started(t, harness.Env{Nodes: 2}, `PATH=/usr/sbin:/usr/bin:/sbin:/bin
		ip route get 192.0.2.1 ipproto udp | grep -o -e 'via [0-9.]*' -e 'src [0-9.]*'
		ip route get 10.77.0.1 ipproto tcp | grep -o 'dev eth0'
		ip rule > /dev/null && ip route get 192.0.2.1 ipproto tcp
		echo end; exec sleep 1000`)

	got := said(t, c, "n2")
	want := []string{"via", "10.77.255.253", "src", "10.77.0.2", "dev", "eth0"}
	if len(got) < len(want) || !slices.Equal(got[:len(want)], want) || slices.Contains(got, "192.0.2.1") {
		t.Errorf("the routes are %q, want %q and none for TCP", got, want)
	}
}
