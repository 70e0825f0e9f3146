package server

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

const (
	testLimit = time.Second
	testQueue = firstQueue - 1
)

// allUnsupported returns the same reason for every feature.
func allUnsupported(why error) map[string]string {
	features := map[string]string{}
	for _, feature := range []string{
		FeatureCut, FeatureRefuse, FeatureLoss, FeatureDelay, FeatureRate, FeatureReset, FeatureClients, FeatureDisconnect,
	} {
		features[feature] = "network faults are not supported on this host: " + why.Error()
	}
	return features
}

// testFeatures asks the kernel for each feature, by a rule that no packet matches. It also returns the kind of queue rule
// that the kernel supports.
func testFeatures(t *table) (features map[string]string, queuing func(queue uint16) expr.Any) {
	try := func(chain string, then ...[]expr.Any) error {
		nothing := with(isProtocol(unix.IPPROTO_TCP), isPort(0, sourcePort))
		return t.replace([]rule{{chain, with(nothing, with(then...))}})
	}
	queuing, delay := nativeQueue, testQueues()
	if delay == nil && try(chainArrive, []expr.Any{nativeQueue(testQueue)}) != nil {
		queuing, delay = compatQueue, try(chainArrive, []expr.Any{compatQueue(testQueue)})
	}
	features = map[string]string{}
	for _, f := range []struct {
		name, cannot string
		err          error
	}{
		{FeatureCut, "cannot drop packets on this host", try(chainArrive, drop())},
		{FeatureRefuse, "cannot reject packets on this host",
			try(chainArrive, []expr.Any{&expr.Reject{Type: unix.NFT_REJECT_TCP_RST}})},
		{FeatureLoss, "cannot inject random packet loss on this host", try(chainArrive, chance(1), drop())},
		{FeatureDelay, "cannot delay packets on this host", delay},
		{FeatureRate, "cannot delay packets on this host", delay},
		{FeatureReset, "cannot reset connections on this host", testReset()},
		{FeatureClients, "cannot partition clients from nodes on this host", try(chainLeave, drop())},
	} {
		features[f.name] = ""
		if f.err != nil {
			features[f.name] = f.cannot + ": " + f.err.Error()
		}
	}
	return features, queuing
}

// testQueues returns an error if a process cannot receive queued packets.
func testQueues() error {
	q, err := openQueues([]uint16{testQueue}, lengthsOnly)
	if err != nil {
		return fmt.Errorf("%w (requires a kernel with CONFIG_NETFILTER_NETLINK_QUEUE)", err)
	}
	return q.close()
}

// testReset resets a connection over the loopback.
func testReset() error {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	conn, err := net.DialTimeout("tcp4", listener.Addr().String(), testLimit)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	n, err := destroySockets(func(local, _ netip.AddrPort) bool { return local.String() == conn.LocalAddr().String() })
	if err == nil && n != 1 {
		err = errors.New("the kernel did not list the test connection")
	}
	if err != nil {
		return fmt.Errorf("%w (requires a kernel with CONFIG_INET_DIAG_DESTROY)", err)
	}
	return nil
}
