package simnet

import (
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

// The tests of targets/virtual cover connections under faults and the net.Conn contract.

var forward = []harness.Link{{From: "n1", To: "n2"}}

// fixture is a network of two running hosts.
type fixture struct {
	*testing.T
	network *Network
	n1, n2  *Host
}

func simulate(t *testing.T, test func(f fixture)) {
	synctest.Test(t, func(t *testing.T) {
		n := New([]string{"n1", "n2"}, 1, 0)
		rng := rand.New(rand.NewPCG(1, 1))
		test(fixture{t, n, n.Boot("n1", rng), n.Boot("n2", rng)})
	})
}

func (f fixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

func (f fixture) wantError(got, want error) {
	f.Helper()
	if !errors.Is(got, want) {
		f.Errorf("got error %v, want %v", got, want)
	}
}

// connect returns both ends of a connection from n1:7 to n2:80.
func (f fixture) connect() (client, server *Conn) {
	l, err := f.n2.Listen(80)
	f.must(err)
	client, err = f.n1.Dial(f.Context(), "n2", 80, 7, Timeouts{})
	f.must(err)
	accepted, err := l.Accept()
	f.must(err)
	return client, accepted.(*Conn)
}

func (f fixture) write(c *Conn, data string) {
	_, err := io.WriteString(c, data)
	f.must(err)
}

func (f fixture) traffic() harness.Traffic {
	traffic, err := f.network.Traffic(f.Context())
	f.must(err)
	return traffic[forward[0]]
}

func TestAddressesAndPorts(t *testing.T) {
	simulate(t, func(f fixture) {
		_, err := f.network.Dial(f.Context(), "n2", 80)
		f.wantError(err, syscall.ECONNREFUSED)

		_, server := f.connect()
		if server.RemoteAddr() != (Addr{"n1", 7}) || server.LocalAddr().String() != "n2:80" {
			f.Errorf("got a connection from %v to %v", server.RemoteAddr(), server.LocalAddr())
		}
		_, err = f.n2.Listen(80)
		f.wantError(err, syscall.EADDRINUSE)

		f.n2.Crash()
		_, err = f.n2.Listen(81)
		f.wantError(err, net.ErrClosed)
	})
}

func TestNextReturnsChunksAndThenEOF(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		f.write(client, "abc")
		f.write(client, "de")
		f.must(client.CloseWrite())

		_, err := server.Read(make([]byte, 1))
		f.must(err)
		for _, want := range []string{"bc", "de"} {
			if got, err := server.Next(); string(got) != want {
				f.Errorf("got %q and %v, want %q", got, err, want)
			}
		}
		_, err = server.Next()
		f.wantError(err, io.EOF)
	})
}

func TestReset(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		client.Reset()
		_, err := client.Next()
		f.wantError(err, net.ErrClosed)
		_, err = server.Next()
		f.wantError(err, syscall.ECONNRESET)

		f.must(server.Close())
		if len(f.network.link("n1", "n2").streams)+len(f.network.link("n2", "n1").streams) > 0 {
			f.Error("the links still refer to the connection")
		}
	})
}

func TestAwaitRoomWaitsForTheReader(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		f.write(client, "12345678")
		start := time.Now()
		go func() {
			for range 3 {
				time.Sleep(time.Second)
				_, _ = server.Read(make([]byte, 1))
			}
		}()

		room, err := client.AwaitRoom(10, 5)
		if room != 5 || err != nil || time.Since(start) != 3*time.Second {
			f.Errorf("got %d and %v after %v", room, err, time.Since(start))
		}

		time.AfterFunc(time.Second, server.Reset)
		_, err = client.AwaitRoom(10, 11)
		f.wantError(err, syscall.ECONNRESET)
	})
}

func TestWriterNoticesThatThePeerClosedWithUnreadData(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		time.AfterFunc(time.Second, func() { _ = server.Close() })
		for {
			if _, err := client.AwaitRoom(4, 4); err != nil {
				f.wantError(err, syscall.ECONNRESET)
				return
			}
			f.write(client, "1234")
		}
	})
}

func TestReadDeadlineMovesWhileReading(t *testing.T) {
	for _, final := range []time.Duration{2 * time.Second, 9 * time.Second} {
		simulate(t, func(f fixture) {
			client, _ := f.connect()
			start := time.Now()
			f.must(client.SetReadDeadline(start.Add(5 * time.Second)))
			time.AfterFunc(time.Second, func() { _ = client.SetReadDeadline(start.Add(final)) })

			_, err := client.Next()
			f.wantError(err, os.ErrDeadlineExceeded)
			if time.Since(start) != final {
				f.Errorf("timed out after %v, want %v", time.Since(start), final)
			}
		})
	}
}

func TestMessageAllocatesOnlyItsData(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		message := make([]byte, 100)
		allocations := testing.AllocsPerRun(1000, func() {
			_ = server.SetReadDeadline(time.Now().Add(time.Minute))
			_, _ = client.Write(message)
			_, _ = server.Next()
		})
		if allocations > 1 {
			f.Errorf("a message allocates %v times", allocations)
		}
	})
}

// exchangeDatagrams sends 100 numbered datagrams from n1 to n2, calls meanwhile, and returns the numbers in order of arrival.
func (f fixture) exchangeDatagrams(meanwhile func()) (numbers []byte) {
	arrived := make(chan byte, 100)
	listener, err := f.n2.ListenPacket(53, func(p Packet) {
		if f.traffic().Passed == 0 || p.From != (Addr{"n1", 7}) { // would deadlock under the network's lock
			f.Errorf("got a datagram from %v with %+v", p.From, f.traffic())
		}
		arrived <- p.Data[0]
	})
	f.must(err)

	data := []byte{0}
	for ; data[0] < 100; data[0]++ {
		f.n1.SendPacket(7, Addr{"n2", 53}, data)
	}
	meanwhile()
	time.Sleep(time.Minute)

	f.must(listener.Close())
	for len(arrived) > 0 {
		numbers = append(numbers, <-arrived)
	}
	return numbers
}

func TestDatagramsAreReorderedDeterministically(t *testing.T) {
	var runs [2][]byte
	for i := range runs {
		simulate(t, func(f fixture) { runs[i] = f.exchangeDatagrams(func() {}) })
	}
	if len(runs[0]) != 100 || slices.IsSorted(runs[0]) || !slices.Equal(runs[0], runs[1]) {
		t.Errorf("got %v and %v", runs[0], runs[1])
	}
}

func TestDatagramsAreDroppedForGood(t *testing.T) {
	const size = headerSize + 1
	simulate(t, func(f fixture) {
		cut := func() { f.must(f.network.Cut(f.Context(), forward)) }
		heal := func() { f.must(f.network.Mend(f.Context(), forward)) }

		cut()
		got := f.exchangeDatagrams(heal)
		got = append(got, f.exchangeDatagrams(func() {
			cut()
			heal()
		})...)
		f.must(f.network.Refuse(f.Context(), forward))
		got = append(got, f.exchangeDatagrams(func() { f.must(f.network.Admit(f.Context(), forward)) })...)
		if len(got) > 0 || f.traffic() != (harness.Traffic{Held: 300 * size}) {
			f.Errorf("got %v with %+v", got, f.traffic())
		}

		f.must(f.network.Shape(f.Context(), forward, harness.Shaping{Loss: 0.5}))
		passed := int64(len(f.exchangeDatagrams(func() {})))
		if traffic := f.traffic(); passed < 30 || passed > 70 || traffic.Passed != passed*size || traffic.Lost != (100-passed)*size {
			f.Errorf("%d datagrams arrived with %+v", passed, traffic)
		}

		if got := f.exchangeDatagrams(f.n2.Crash); len(got) > 0 {
			f.Errorf("a crashed host received %v", got)
		}
	})
}

func TestCutResponsesLetsConnectionsAndRequestsPass(t *testing.T) {
	simulate(t, func(f fixture) {
		l, err := f.n2.Listen(80)
		f.must(err)
		nodes := []string{"n2"}
		f.must(f.network.CutResponses(f.Context(), nodes))
		f.must(f.network.CutResponses(f.Context(), nodes))
		client, err := f.network.Dial(f.Context(), "n2", 80)
		f.must(err)
		server, err := l.Accept()
		f.must(err)
		f.write(client, "?")
		_, err = io.CopyN(server, server, 1)
		f.must(err)

		// Neither the heal of a full cut nor that of one of the two others lets the response through.
		f.must(f.network.CutClients(f.Context(), nodes))
		f.must(f.network.MendClients(f.Context(), nodes))
		for _, want := range []error{os.ErrDeadlineExceeded, nil} {
			f.must(f.network.MendResponses(f.Context(), nodes))
			f.must(client.SetReadDeadline(time.Now().Add(time.Minute)))
			_, err = client.Read(make([]byte, 1))
			f.wantError(err, want)
		}
	})
}
