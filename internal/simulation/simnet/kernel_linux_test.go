package simnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/google/nftables"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/testing/testtier"
)

// testedRetries replaces the default of tcp_retries2, with which giving up would take a quarter of an hour.
const testedRetries = 4

// stack is the TCP of the model or of the kernel, between two hosts.
type stack interface {
	listen() net.Listener
	dial(timeouts Timeouts) (net.Conn, error)
	setCut(isCut bool)
}

// experiment is one sequence of events. It returns the error that it has waited for, and how long that took.
type experiment func(s stack) (time.Duration, error)

// connected returns an experiment on a new connection, whose client has some timeouts.
func connected(timeouts Timeouts, run func(s stack, client, server net.Conn) (time.Duration, error)) experiment {
	return func(s stack) (time.Duration, error) {
		listener := s.listen()
		defer func() { _ = listener.Close() }()
		client, err := s.dial(timeouts)
		if err != nil {
			return 0, err
		}
		defer func() { _ = client.Close() }()
		server, err := listener.Accept()
		if err != nil {
			return 0, err
		}
		defer func() { _ = server.Close() }()
		return run(s, client, server)
	}
}

func idleWhileCut(s stack, client, _ net.Conn) (time.Duration, error) {
	s.setCut(true)
	return outcomeOf(client, 10*time.Second)
}

// sendTwice leaves two segments unacknowledged, as is usual under load.
func sendTwice(c net.Conn) error {
	_, first := c.Write([]byte{1})
	_, second := c.Write([]byte{2})
	return errors.Join(first, second)
}

func sendWhileCut(s stack, client, _ net.Conn) (time.Duration, error) {
	s.setCut(true)
	if err := sendTwice(client); err != nil {
		return 0, err
	}
	return outcomeOf(client, 10*time.Second)
}

// resumeAfter returns when data arrives that was sent at the start of a partition.
func resumeAfter(partition time.Duration) experiment {
	return connected(Timeouts{}, func(s stack, client, server net.Conn) (time.Duration, error) {
		s.setCut(true)
		start := time.Now()
		writeErr := sendTwice(client)
		time.Sleep(partition)
		s.setCut(false)
		_, err := outcomeOf(server, 10*time.Second)
		return time.Since(start), errors.Join(writeErr, err)
	})
}

func dialWhileCut(timeouts Timeouts, partition time.Duration) experiment {
	return func(s stack) (time.Duration, error) {
		s.setCut(true)
		defer time.AfterFunc(partition, func() { s.setCut(false) }).Stop()
		start := time.Now()
		_, err := s.dial(timeouts)
		return time.Since(start), err
	}
}

var experiments = map[string]experiment{
	"retransmission after 0.9 s":   resumeAfter(900 * time.Millisecond),
	"retransmission after 2.2 s":   resumeAfter(2200 * time.Millisecond),
	"giving up":                    connected(Timeouts{}, sendWhileCut),
	"an idle connection":           connected(Timeouts{User: time.Second}, idleWhileCut),
	"user timeout":                 connected(Timeouts{User: 2 * time.Second}, sendWhileCut),
	"user timeout beyond retries":  connected(Timeouts{User: 8 * time.Second}, sendWhileCut),
	"keep-alive":                   connected(Timeouts{KeepAlive: everySecond}, idleWhileCut),
	"keep-alive with user timeout": connected(Timeouts{User: 4500 * time.Millisecond, KeepAlive: everySecond}, idleWhileCut),
	"keep-alive with unsent data":  connected(Timeouts{KeepAlive: everySecond}, sendWhileCut),
	"handshake":                    dialWhileCut(Timeouts{}, 5800*time.Millisecond),
	"handshake with user timeout":  dialWhileCut(Timeouts{User: 2500 * time.Millisecond}, time.Minute),
	"full window": connected(Timeouts{User: 2 * time.Second}, func(_ stack, client, _ net.Conn) (time.Duration, error) {
		start := time.Now()
		err := fill(client)
		return time.Since(start), err
	}),
}

// Each experiment must end with the same error on the model and on Linux, at about the same time.
func TestConnectionsFailAsOnLinux(t *testing.T) {
	if required := testtier.System(t); os.Geteuid() != 0 {
		required.Skip("creating a network namespace needs root")
	}

	type outcome struct {
		took time.Duration
		err  error
	}
	onLinux := map[string]chan outcome{}
	for name, run := range experiments { // all at once, because they only wait
		done := make(chan outcome, 1)
		onLinux[name] = done
		go func() {
			var o outcome
			defer func() { done <- o }()
			o.took, o.err = run(newKernelStack(t))
		}()
	}

	for name, run := range experiments {
		var model outcome
		simulate(t, func(f fixture) {
			f.network.dataLimit = retryLimit(testedRetries)
			model.took, model.err = run(f)
		})
		linux := <-onLinux[name]
		t.Logf("%s: Linux %v, model %v (%s)", name, linux.took.Round(time.Millisecond), model.took.Round(time.Millisecond), kindOf(model.err))

		// The kernel's timers are coarse, and a busy machine reports late. Half of an interval of backoff still tells attempts apart.
		isOnTime := linux.took > model.took-minRetransmitTimeout && linux.took < model.took+max(model.took/4, 600*time.Millisecond)
		if kindOf(linux.err) != kindOf(model.err) || !isOnTime {
			t.Errorf("%s: Linux got %v after %v, and the model %v after %v", name, linux.err, linux.took, model.err, model.took)
		}
	}
}

func kindOf(err error) string {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno.Error()
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return "still waiting"
	}
	return fmt.Sprint(err)
}

func (f fixture) listen() net.Listener {
	listener, err := f.n2.Listen(80)
	f.must(err)
	return listener
}

func (f fixture) dial(timeouts Timeouts) (net.Conn, error) {
	return f.n1.Dial(f.Context(), "n2", 80, 0, timeouts)
}

func (f fixture) setCut(isCut bool) {
	if isCut {
		f.must(f.network.Cut(f.Context(), bothWays))
	} else {
		f.must(f.network.Mend(f.Context(), bothWays))
	}
}

// kernelStack is the loopback interface of a new network namespace. Only the goroutine that has created it may listen and dial.
type kernelStack struct {
	t        *testing.T
	firewall *nftables.Conn
}

const kernelAddress = "127.0.0.1:80"

func newKernelStack(t *testing.T) kernelStack {
	runtime.LockOSThread() // the thread and its namespace end with the goroutine
	k := kernelStack{t: t}
	k.must(unix.Unshare(unix.CLONE_NEWNET))
	loopback, err := netlink.LinkByName("lo")
	k.must(err)
	k.must(netlink.LinkSetUp(loopback))
	k.must(os.WriteFile("/proc/sys/net/ipv4/tcp_retries2", []byte(strconv.Itoa(testedRetries)), 0))

	k.firewall, err = nftables.New(nftables.AsLasting())
	k.must(err)
	t.Cleanup(func() { _ = k.firewall.CloseLasting() })
	return k
}

func (k kernelStack) must(err error) {
	if err != nil {
		k.t.Error(err)
		runtime.Goexit()
	}
}

func (k kernelStack) listen() net.Listener {
	listener, err := (&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp4", kernelAddress)
	k.must(err)
	return listener
}

func (k kernelStack) dial(timeouts Timeouts) (net.Conn, error) {
	probes := timeouts.KeepAlive
	dialer := net.Dialer{KeepAlive: -1}
	dialer.KeepAliveConfig = net.KeepAliveConfig{Enable: probes.Idle > 0, Idle: probes.Idle, Interval: probes.Interval, Count: probes.Probes}
	dialer.Control = func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			k.must(unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(timeouts.User.Milliseconds())))
		})
	}
	return dialer.Dial("tcp4", kernelAddress)
}

// setCut drops packets when they arrive, so that the sender takes them as lost.
func (k kernelStack) setCut(isCut bool) {
	policy := nftables.ChainPolicyAccept
	if isCut {
		policy = nftables.ChainPolicyDrop
	}
	table := k.firewall.AddTable(&nftables.Table{Name: "test", Family: nftables.TableFamilyINet})
	k.firewall.AddChain(&nftables.Chain{
		Name: "input", Table: table, Type: nftables.ChainTypeFilter, Hooknum: nftables.ChainHookInput,
		Priority: nftables.ChainPriorityFilter, Policy: &policy,
	})
	k.must(k.firewall.Flush())
}
