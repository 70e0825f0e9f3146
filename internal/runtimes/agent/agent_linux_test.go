package agent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/server"
)

func TestFeaturesAreTried(t *testing.T) {
	m := world(t, 1)[0]
	features, err := m.Features(limited(t))
	must(t, err)
	for _, f := range []string{
		FeatureCut, FeatureRefuse, FeatureLoss, FeatureDelay, FeatureRate, FeatureReset, FeatureClients,
	} {
		if why, known := features[f]; !known || why != "" {
			t.Errorf("%s: %q (known: %v)", f, why, known)
		}
	}
}

func TestDropSilencesOneDirection(t *testing.T) {
	members := world(t, 3)
	one, two, three := members[0], members[1], members[2]
	const all = "n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2"
	probes(t, members, 1, all)
	socket, other := one.udp(t), two.udp(t)
	if held := two.from(t, one).Held; held != 0 {
		t.Errorf("%d bytes were held on a whole link", held)
	}
	two.becomes(t, State{Drop: []string{"n1"}})
	probes(t, members, 2, "n1>n3 n2>n1 n2>n3 n3>n1 n3>n2")
	before := two.from(t, one)
	send(t, socket, other, 100)
	after := two.from(t, one)
	if got := after.Held - before.Held; got != 100+28 || after.Passed != before.Passed {
		t.Errorf("one datagram of 100 bytes: held %d more bytes, want 128; %+v", got, after)
	}
	send(t, other, socket, 100)
	receive(t, socket)
	two.becomes(t, State{})
	probes(t, members, 3, all)
	send(t, socket, other, 100)
	receive(t, other)
	if now := two.from(t, one); now.Held != after.Held || now.Passed <= after.Passed {
		t.Errorf("a mended link holds: %+v, before %+v", now, after)
	}
	if c := three.from(t, one); c.Held != 0 {
		t.Errorf("a third node held %+v", c)
	}
}

func TestRefuseTellsTheSender(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	conn, _ := pair(t, one, two)
	one.becomes(t, State{Refuse: []string{"n2"}}) // as in a partition; it must still get the refusals
	two.becomes(t, State{Refuse: []string{"n1"}})
	if _, err := conn.Write([]byte("x")); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, unix.ECONNRESET) {
		t.Errorf("an open connection: %v, want a reset", err)
	}
	if _, err := one.dial(t, two, testTimeout); !errors.Is(err, unix.ECONNREFUSED) {
		t.Errorf("a new connection: %v, want refused", err)
	}
	var socket net.Conn
	one.inside(t, func() { socket, _ = net.Dial("udp4", two.address.String()+":5000") })
	_, err := socket.Write([]byte("x"))
	must(t, err)
	if _, err := socket.Read(make([]byte, 1)); !errors.Is(err, unix.ECONNREFUSED) {
		t.Errorf("a datagram: %v, want unreachable", err)
	}
	if held := two.from(t, one).Held; held == 0 {
		t.Error("nothing was counted as held")
	}
	two.becomes(t, State{Refuse: []string{"n1"}, Drop: []string{"n1"}})
	if _, err := one.dial(t, two, 100*time.Millisecond); errors.Is(err, unix.ECONNREFUSED) {
		t.Error("a link that is cut and refused answers")
	}
	one.becomes(t, State{})
	two.becomes(t, State{})
	_, err = one.dial(t, two, testTimeout)
	must(t, err)
}

func TestLoss(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	from, to := one.udp(t), two.udp(t)
	const sent, bytes = 2000, 100
	for _, loss := range []struct {
		share     float64
		low, high int64
	}{{0, 0, 0}, {0.5, sent * 4 / 10, sent * 6 / 10}, {1, sent, sent}} {
		two.becomes(t, State{Shape: map[string]harness.Shaping{"n1": {Loss: loss.share}}})
		before := two.from(t, one)
		for range sent {
			send(t, from, to, bytes)
		}
		after := two.from(t, one)
		lost, passed := (after.Lost-before.Lost)/(bytes+28), (after.Passed-before.Passed)/(bytes+28)
		if lost < loss.low || lost > loss.high || lost+passed != sent {
			t.Errorf("loss %v of %d: lost %d, passed %d", loss.share, sent, lost, passed)
		}
	}
}

func TestDelayKeepsOrder(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	from, to := one.udp(t), two.udp(t)
	const delay, jitter, sent = 50 * time.Millisecond, 20 * time.Millisecond, 200
	two.becomes(t, State{Shape: map[string]harness.Shaping{"n1": {Delay: delay, Jitter: jitter}}})
	began := time.Now()
	for i := range sent {
		_, err := from.WriteTo(binary.BigEndian.AppendUint32(nil, uint32(i)), to.LocalAddr())
		must(t, err)
	}
	for i := range sent {
		got := receive(t, to)
		if n := binary.BigEndian.Uint32(got); n != uint32(i) {
			t.Fatalf("datagram %d arrived as number %d", n, i)
		}
		if i == 0 && time.Since(began) < delay-jitter {
			t.Errorf("the first was late by %v only", time.Since(began))
		}
	}
	if took := time.Since(began); took < delay {
		t.Errorf("the last of %d was late by %v only", sent, took)
	}
	if c := two.from(t, one); c.Delayed != sent*32 || c.Passed < c.Delayed || c.Lost != 0 {
		t.Errorf("counted %+v, want %d bytes delayed", c, sent*32)
	}
	back := time.Now() // the opposite direction has no delay
	send(t, to, from, 10)
	receive(t, from)
	two.becomes(t, State{})
	before := two.from(t, one)
	send(t, from, to, 10)
	receive(t, to)
	t.Logf("round trip without delay: %v", time.Since(back))
	if c := two.from(t, one); c.Delayed != before.Delayed {
		t.Errorf("a whole link delays: %+v", c)
	}
}

func TestWhatIsUnderWayIsReleasedOrCut(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	from, to := one.udp(t), two.udp(t)
	slow := State{Shape: map[string]harness.Shaping{"n1": {Delay: time.Minute}}}
	two.becomes(t, slow)
	send(t, from, to, 100)
	two.becomes(t, State{})
	receive(t, to) // long before its delay is over
	two.becomes(t, slow)
	send(t, from, to, 100)
	send(t, to, from, 1) // gives the packet time to reach the queue
	receive(t, from)
	slow.Drop = []string{"n1"}
	two.becomes(t, slow)
	eventually(t, "what was under way is held", func() bool { return two.from(t, one).Held == 128 })
	two.becomes(t, State{})
	send(t, from, to, 7)
	if got := receive(t, to); len(got) != 7 {
		t.Errorf("what was under way during the cut arrived: %d bytes", len(got))
	}
}

func TestRateBoundsBytes(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	dialled, accepted := pair(t, one, two)
	const rate, total = 400_000, 200_000
	two.becomes(t, State{Shape: map[string]harness.Shaping{"n1": {Rate: rate}}})
	began := time.Now()
	go func() { _, _ = dialled.Write(make([]byte, total)) }()
	_, err := io.ReadFull(accepted, make([]byte, total))
	must(t, err)
	if took := time.Since(began); took < time.Second*total/rate {
		t.Errorf("%d bytes at %d bytes per second took %v", total, rate, took)
	}
	two.becomes(t, State{})
	go func() { _, _ = dialled.Write(make([]byte, total)) }()
	_, err = io.ReadFull(accepted, make([]byte, total))
	must(t, err)
}

func TestResetClosesConnections(t *testing.T) {
	members := world(t, 3)
	one, two := members[0], members[1]
	dialled, accepted := pair(t, one, two)
	if n, err := two.ResetConnections(limited(t), []string{"n3"}); n != 0 || err != nil {
		t.Errorf("reset of another peer's: %d, %v", n, err)
	}
	if n, err := two.ResetConnections(limited(t), []string{"n1"}); n != 1 || err != nil {
		t.Errorf("reset: %d, %v, want 1", n, err)
	}
	if _, err := dialled.Read(make([]byte, 1)); !errors.Is(err, unix.ECONNRESET) {
		t.Errorf("the other end: %v, want a reset", err)
	}
	if _, err := accepted.Read(make([]byte, 1)); err == nil {
		t.Error("this end is still open")
	}
	if c := two.counted(t).Peers; c["n1"].Resets != 1 || c["n3"].Resets != 0 {
		t.Errorf("counted %+v", c)
	}
}

func TestResponsesCut(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	l := two.listen(t)
	two.becomes(t, State{ResponsesCut: true})

	client, err := net.DialTimeout("tcp4", l.Addr().String(), testTimeout)
	must(t, err)
	defer func() { _ = client.Close() }()
	accepted, err := l.Accept()
	must(t, err)
	defer func() { _ = accepted.Close() }()
	must(t, accepted.SetDeadline(time.Now().Add(testTimeout)))
	for range 2 { // a request also arrives after a response has been dropped
		_, err = client.Write([]byte("?"))
		must(t, err)
		_, err = io.CopyN(accepted, accepted, 1)
		must(t, err)
	}

	must(t, client.SetDeadline(time.Now().Add(100*time.Millisecond)))
	if _, err := client.Read(make([]byte, 1)); err == nil || two.counted(t).Clients.Held == 0 {
		t.Errorf("a response got through: error %v, counted %+v", err, two.counted(t).Clients)
	}
	go serveEcho(l)
	peer, err := one.dial(t, two, testTimeout)
	must(t, err)
	echo(t, peer)

	two.becomes(t, State{})
	must(t, client.SetDeadline(time.Now().Add(testTimeout)))
	_, err = io.ReadFull(client, make([]byte, 2))
	must(t, err)
}

func TestClientsCut(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	l := two.listen(t)
	go serveEcho(l)
	address := l.Addr().String()
	client, err := net.Dial("tcp4", address) // from the hub, which is not a peer
	must(t, err)
	defer func() { _ = client.Close() }()
	echo(t, client)
	before := two.counted(t).Clients
	if before.Passed == 0 || before.Held != 0 {
		t.Errorf("counted %+v of a client that is not cut", before)
	}
	two.becomes(t, State{ClientsCut: true})
	if conn, err := net.DialTimeout("tcp4", address, 100*time.Millisecond); err == nil {
		_ = conn.Close()
		t.Error("a client reached a node that is cut off from clients")
	}
	if after := two.counted(t).Clients; after.Held == 0 || after.Passed != before.Passed {
		t.Errorf("counted %+v, before %+v", after, before)
	}
	peer, err := one.dial(t, two, testTimeout) // a peer does not count as a client
	must(t, err)
	echo(t, peer)
	var own net.Conn
	two.inside(t, func() { own, err = net.Dial("tcp4", address) })
	must(t, err)
	echo(t, own)
	_ = own.Close()
	two.becomes(t, State{})
	echo(t, client) // resumes
}

func TestOnlyTheSecretCommands(t *testing.T) {
	m := world(t, 1)[0]
	stranger := Dial(m.address.String()+":7070", "another secret, as long")
	if err := stranger.Apply(limited(t), State{ClientsCut: true}); !errors.Is(err, ErrUnauthorized) {
		t.Errorf("a stranger got %v", err)
	}
	conn, err := net.Dial("tcp", m.address.String()+":7070")
	must(t, err)
	defer func() { _ = conn.Close() }()
	_, err = io.WriteString(conn, `{"command":"apply","input":{}}`+"\n")
	must(t, err)
	if said, err := io.ReadAll(conn); err != nil || !strings.Contains(string(said), server.WrongToken) {
		t.Errorf("without a secret: %s (%v)", said, err)
	}
	must(t, m.Apply(limited(t), State{}))
	if err := m.FillDisk(limited(t), strings.Repeat("x", server.MaxMessage)); err == nil {
		t.Error("a request beyond the limit was accepted")
	}
}

func TestRestartedAgentLeavesTheNetworkWhole(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	two.becomes(t, State{Drop: []string{"n1"}, ClientsCut: true})
	must(t, two.process.Process.Kill())
	_ = two.process.Wait()
	probe := Dial(two.address.String()+":7070", testToken)
	if _, err := probe.Features(limited(t)); err == nil {
		t.Fatal("the agent survived")
	}
	two.inside(t, func() { two.begin(t, two.launch(t, &syscall.SysProcAttr{})) })
	two.configure(t, Config{Peers: map[string]netip.Addr{"n1": one.address}})
	probes(t, members, 9, "n1>n2 n2>n1")
	if c := two.from(t, one); c.Held != 0 {
		t.Errorf("a new agent counts %+v", c)
	}
}

func TestBadStatesChangeNothing(t *testing.T) {
	members := world(t, 2)
	two := members[1]
	for _, bad := range []State{
		{Drop: []string{"n9"}}, {Refuse: []string{"n2"}},
		{Shape: map[string]harness.Shaping{"n9": {Loss: 1}}},
	} {
		if err := two.Apply(limited(t), bad); err == nil {
			t.Errorf("%+v was accepted", bad)
		}
	}
	probes(t, members, 1, "n1>n2 n2>n1")
}

// TestManyPeers injects all faults at once into a large cluster, half of it with IPv6 addresses.
func TestManyPeers(t *testing.T) {
	const maxPeers = 63
	two := world(t, 2)[1]
	config := Config{Peers: map[string]netip.Addr{"n1": two.address.Prev()}, ClientPorts: []int{5000, 5001, 5002}}
	state := State{ClientsCut: true, Shape: map[string]harness.Shaping{}}
	for i := len(config.Peers); i < maxPeers; i++ {
		name, address := fmt.Sprintf("m%d", i), netip.AddrFrom4([4]byte{10, 99, 1, byte(i)})
		if i%2 == 0 {
			address = netip.AddrFrom16([16]byte{0: 0xfd, 15: byte(i)})
		}
		config.Peers[name] = address
		switch i % 3 {
		case 0:
			state.Shape[name] = harness.Shaping{Loss: 0.5, Delay: time.Second}
		case 1:
			state.Refuse = append(state.Refuse, name)
		default:
			state.Drop = append(state.Drop, name)
		}
	}
	must(t, two.Configure(limited(t), config))
	two.becomes(t, state)
	if n := len(two.counted(t).Peers); n != maxPeers {
		t.Errorf("%d peers are counted", n)
	}
	two.becomes(t, State{})
}

// TestCountersNeverGoBack reads the counters while states and configurations are replaced.
func TestCountersNeverGoBack(t *testing.T) {
	members := world(t, 2)
	one, two := members[0], members[1]
	from, to := one.udp(t), two.udp(t)
	var before harness.Traffic
	const rounds = 20
	for i := range rounds {
		two.becomes(t, State{Drop: []string{"n1"}})
		send(t, from, to, 100)
		two.becomes(t, State{Shape: map[string]harness.Shaping{"n1": {Delay: time.Millisecond}}})
		send(t, from, to, 100)
		receive(t, to)
		if i == rounds/2 { // the configuration must not reset them either
			two.configure(t, Config{Peers: map[string]netip.Addr{"n1": one.address}})
		}
		now := two.from(t, one)
		if now.Held != before.Held+128 || now.Delayed != before.Delayed+128 || now.Passed < before.Passed+128 {
			t.Errorf("round %d: %+v, before %+v", i, now, before)
		}
		before = now
	}
}

func send(t testing.TB, from, to *net.UDPConn, bytes int) {
	t.Helper()
	_, err := from.WriteTo(make([]byte, bytes), to.LocalAddr())
	must(t, err)
}

func receive(t testing.TB, conn *net.UDPConn) []byte {
	t.Helper()
	must(t, conn.SetReadDeadline(time.Now().Add(testTimeout)))
	buffer := make([]byte, 2048)
	n, _, err := conn.ReadFrom(buffer)
	must(t, err)
	return buffer[:n]
}

func serveEcho(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() { _, _ = io.Copy(conn, conn) }()
	}
}

func echo(t testing.TB, conn net.Conn) {
	t.Helper()
	must(t, conn.SetDeadline(time.Now().Add(testTimeout)))
	_, err := conn.Write([]byte("echo"))
	must(t, err)
	got := make([]byte, 4)
	_, err = io.ReadFull(conn, got)
	must(t, err)
	if !slices.Equal(got, []byte("echo")) {
		t.Errorf("the echo is %q", got)
	}
}
