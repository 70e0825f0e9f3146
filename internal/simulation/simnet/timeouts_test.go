package simnet

import (
	"errors"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
)

var bothWays = []harness.Link{{From: "n1", To: "n2"}, {From: "n2", To: "n1"}}

var everySecond = KeepAlive{Idle: time.Second, Interval: time.Second, Probes: 2}

// outcomeOf waits for the next byte or error of a connection, and returns how long that took.
func outcomeOf(c net.Conn, limit time.Duration) (time.Duration, error) {
	start := time.Now()
	if err := c.SetReadDeadline(start.Add(limit)); err != nil {
		return 0, err
	}
	_, err := c.Read(make([]byte, 1))
	return time.Since(start), err
}

func (f fixture) wantOutcome(c *Conn, want error, after time.Duration) {
	f.Helper()
	const latency = 4 * MaxLatency
	if took, err := outcomeOf(c, time.Hour); !errors.Is(err, want) || (took-after).Abs() > latency {
		f.Errorf("got %v after %v, want %v after %v", err, took, want, after)
	}
}

func TestASenderGivesUpAfterAQuarterOfAnHour(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		f.must(f.network.Cut(f.Context(), bothWays))
		f.write(client, "?")
		f.wantOutcome(client, syscall.ETIMEDOUT, 924600*time.Millisecond)

		// The peer finds out only when it sends.
		f.must(f.network.Mend(f.Context(), bothWays))
		f.wantOutcome(server, os.ErrDeadlineExceeded, time.Hour)
		f.write(server, "!")
		f.wantOutcome(server, syscall.ECONNRESET, 0)
	})
}

func TestAHandshakeGivesUp(t *testing.T) {
	simulate(t, func(f fixture) {
		f.must(f.network.Cut(f.Context(), bothWays))
		start := time.Now()
		_, err := f.n1.Dial(f.Context(), "n2", 80, 0, Timeouts{})
		if took := time.Since(start); !errors.Is(err, syscall.ETIMEDOUT) || took != 131*time.Second {
			f.Errorf("got %v after %v", err, took)
		}
	})
}

func TestAConnectionResumesSoonAfterALongPartition(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		f.must(f.network.Cut(f.Context(), bothWays))
		f.write(client, "?")
		time.Sleep(110 * time.Second)
		f.must(f.network.Mend(f.Context(), bothWays))
		f.wantOutcome(server, nil, maxResumeDelay)
	})
}

func TestLostAcknowledgmentsEndAConnection(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		server.SetTimeouts(Timeouts{User: time.Second})
		f.must(f.network.Cut(f.Context(), forward))
		f.write(server, "!")
		f.wantOutcome(client, nil, 0)
		f.wantOutcome(server, syscall.ETIMEDOUT, 1200*time.Millisecond)
	})
}

func TestPacketLossCanExceedTheUserTimeout(t *testing.T) {
	simulate(t, func(f fixture) {
		client, _ := f.connect()
		client.SetTimeouts(Timeouts{User: time.Second})
		f.must(f.network.Shape(f.Context(), forward, harness.Shaping{Loss: 1}))
		f.write(client, "?")
		f.wantOutcome(client, syscall.ETIMEDOUT, 1200*time.Millisecond)
	})
}

func TestTimeoutsSpareAConnectionThatWorks(t *testing.T) {
	simulate(t, func(f fixture) {
		client, server := f.connect()
		client.SetTimeouts(Timeouts{User: 3 * time.Second, KeepAlive: everySecond})
		for range 10 {
			f.must(f.network.Cut(f.Context(), bothWays))
			f.write(client, "?")
			time.Sleep(time.Second)
			f.must(f.network.Mend(f.Context(), bothWays))
			f.wantOutcome(server, nil, 400*time.Millisecond)
		}

		f.n2.Pause() // its kernel still responds
		f.wantOutcome(client, os.ErrDeadlineExceeded, time.Hour)
	})
}

func TestAPowerLossIsSilent(t *testing.T) {
	for name, afterRestart := range map[string]func(f fixture, client *Conn){
		"an idle reader never finds out": func(f fixture, client *Conn) { f.wantOutcome(client, os.ErrDeadlineExceeded, time.Hour) },
		"data gets a reset": func(f fixture, client *Conn) {
			f.write(client, "?")
			f.wantOutcome(client, syscall.ECONNRESET, 0)
		},
		"a probe gets a reset": func(f fixture, client *Conn) {
			client.SetTimeouts(Timeouts{KeepAlive: everySecond})
			f.wantOutcome(client, syscall.ECONNRESET, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(f fixture) {
				client, server := f.connect()
				f.write(server, "!")
				f.n2.PowerOff()
				_ = server.Close()            // as the exit of its process does
				f.wantOutcome(client, nil, 0) // it was on the wire
				f.wantOutcome(client, os.ErrDeadlineExceeded, time.Hour)

				f.n2.PowerOn()
				afterRestart(f, client)
			})
		})
	}
}

func TestAHostWithoutPowerRefusesNothing(t *testing.T) {
	simulate(t, func(f fixture) {
		f.n2.PowerOff()
		time.AfterFunc(2500*time.Millisecond, f.n2.PowerOn)
		start := time.Now()
		_, err := f.n1.Dial(f.Context(), "n2", 80, 0, Timeouts{})
		if took := time.Since(start).Truncate(time.Second); !errors.Is(err, syscall.ECONNREFUSED) || took != 3*time.Second {
			f.Errorf("got %v after %v", err, took)
		}
	})
}

// fill writes until the peer's window is full, and returns the error that ends the wait for room.
func fill(c net.Conn) error {
	const window = 1 << 20
	for {
		if _, err := c.Write(make([]byte, window)); err != nil {
			return err
		}
		if simulated, ok := c.(*Conn); ok {
			if _, err := simulated.AwaitRoom(window, 1); err != nil {
				return err
			}
		}
	}
}
