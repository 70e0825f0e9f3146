package simnet

import (
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

func TestOnlyAReachableHostRejectsADatagram(t *testing.T) {
	cut := func(from, to string) func(fixture) {
		return func(f fixture) { f.must(f.network.Cut(f.Context(), []harness.Link{{From: from, To: to}})) }
	}
	for name, c := range map[string]struct {
		prepare func(fixture)
		want    int
	}{
		"closed port":     {func(fixture) {}, 1},
		"paused":          {func(f fixture) { f.n2.Pause() }, 1},
		"no power":        {func(f fixture) { f.n2.PowerOff() }, 0},
		"partition":       {cut("n1", "n2"), 0},
		"no way back":     {cut("n2", "n1"), 0},
		"with a listener": {func(f fixture) { _, _ = f.n2.ListenPacket(53, func(Packet) {}) }, 0},
	} {
		simulate(t, func(f fixture) {
			arrived := make(chan Packet, 2)
			_, err := f.n1.ListenPacket(7, func(p Packet) { arrived <- p })
			f.must(err)
			c.prepare(f)
			f.n1.SendPacket(7, Addr{"n2", 53}, nil)
			time.Sleep(time.Minute)

			if len(arrived) != c.want {
				f.Fatalf("%s: %d packets came back, want %d", name, len(arrived), c.want)
			}
			for range c.want {
				if p := <-arrived; !p.IsRejection || p.From != (Addr{"n2", 53}) {
					f.Errorf("%s: got %+v", name, p)
				}
			}
		})
	}
}

func TestARejectionIsNotRejected(t *testing.T) {
	simulate(t, func(f fixture) {
		f.n1.SendPacket(7, Addr{"n2", 53}, nil)
		time.Sleep(time.Minute)
		if passed := f.traffic().Passed; passed != headerSize {
			f.Errorf("%d bytes have passed, want only the datagram", passed)
		}
	})
}
