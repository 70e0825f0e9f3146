package main

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// A route is one way for two stream sockets to reach each other. Every scenario runs on every route.
type route struct {
	name, network string
	listen, dial  string
}

func routes() []route {
	return []route{
		{"tcp peer", "tcp", ":7001", nextNode() + ":7001"},
		{"tcp self", "tcp", *name + ":7002", *name + ":7002"},
		{"tcp loopback", "tcp", "127.0.0.1:7003", "localhost:7003"},
		{"unix stream", "unix", "/tmp/route.sock", "/tmp/route.sock"},
	}
}

// stream has the methods that TCP and Unix connections share.
type stream interface {
	net.Conn
	CloseRead() error
	CloseWrite() error
	File() (*os.File, error)
}

// An end is one side of a scenario.
type end struct {
	stream
	see     observer
	control net.Conn
}

// meet waits until the other side calls meet too.
func (e end) meet() {
	must(e.control.Write([]byte{0}))
	must(readExactly(e.control, 1))
}

// settle is like meet, and also waits for the packets that the other side has sent.
func (e end) settle() {
	e.meet()
	time.Sleep(settleTime)
}

func (e end) send(text string) { must(io.WriteString(e, text)) }

func (e end) seeRead(label string) {
	text, err := readSome(e, 100)
	e.see(label, text, err)
}

func (e end) seeAll(label string) {
	data, err := io.ReadAll(e)
	e.see(label, len(data), crc32.ChecksumIEEE(data), err)
}

func (r route) runClient(see observer) {
	control := dialWhenReady(r.network, r.dial)
	for _, s := range scenarios {
		play(s.client, end{must(net.Dial(r.network, r.dial)).(stream), see.within(s.name), control})
	}
}

func (r route) runServer(see observer) {
	listener := must(net.Listen(r.network, r.listen))
	control := must(listener.Accept())
	for _, s := range scenarios {
		play(s.server, end{must(listener.Accept()).(stream), see.within(s.name), control})
	}
}

func play(side func(end), e end) {
	e.meet()
	side(e)
	e.meet()
	_ = e.Close()
}

// dialWhenReady retries until the other node has started to listen.
func dialWhenReady(network, address string) net.Conn {
	for {
		conn, err := net.Dial(network, address)
		if err == nil {
			return conn
		}
		time.Sleep(settleTime)
	}
}

// pattern returns data in which a lost, repeated or reordered part changes the checksum.
func pattern(size int) []byte {
	data := make([]byte, size)
	must(rand.NewChaCha8([32]byte{}).Read(data))
	return data
}

// writeUntilBlocked writes until the buffers are full, and returns the number of bytes. It hangs if they cannot hold 64 KiB.
func writeUntilBlocked(conn net.Conn) (int, error) {
	const limit = 64 << 20
	chunk := make([]byte, 64<<10)
	total := must(conn.Write(chunk)) // without a deadline, which on a busy host could pass before the write begins
	for total < limit {
		check(conn.SetWriteDeadline(time.Now().Add(4 * settleTime)))
		n, err := conn.Write(chunk)
		total += n
		if err != nil {
			check(conn.SetWriteDeadline(time.Time{}))
			return total, err
		}
	}
	return total, nil
}

func seeAddresses(e end) {
	for label, address := range map[string]net.Addr{"local": e.LocalAddr(), "remote": e.RemoteAddr()} {
		switch a := address.(type) {
		case *net.TCPAddr:
			if a.Port >= 32768 {
				e.see(label, a.IP, "ephemeral port")
			} else {
				e.see(label, a.IP, a.Port)
			}
		default:
			e.see(label, fmt.Sprintf("%T %v", a, a))
		}
	}
}

func idle(end) {}

var scenarios = []struct {
	name           string
	client, server func(end)
}{
	{"addresses", seeAddresses, seeAddresses},
	{"both sides agree on the port",
		func(e end) {
			e.send(e.LocalAddr().String())
			check(e.CloseWrite())
		},
		func(e end) { e.see("same", string(must(io.ReadAll(e))) == e.RemoteAddr().String()) }},
	{"short reads",
		func(e end) {
			e.see("empty write", errorOf(e.Write(nil)))
			e.send("abc")
			e.send("def")
			e.meet()
		},
		func(e end) {
			e.settle()
			e.see("empty", must(readSome(e, 0)))
			e.see("first", must(readSome(e, 2)))
			e.see("rest", must(readExactly(e, 4)))
		}},
	{"half-close",
		func(e end) {
			e.send("request")
			e.see("shutdown", e.CloseWrite())
			e.see("write", errorOf(e.Write([]byte("x"))))
			e.meet()
			e.seeAll("response")
		},
		func(e end) {
			e.meet()
			e.seeAll("request")
			e.seeRead("read again")
			e.send("response")
			check(e.Close())
		}},
	{"shutdown of reading",
		func(e end) {
			e.see("blocked read", interrupt(func() error { return errorOf(readSome(e, 1)) }, func() { check(e.CloseRead()) }))
			e.send("still open")
		},
		func(e end) { e.see("read", must(readExactly(e, 10))) }},
	{"write to a closed peer",
		func(e end) {
			e.seeRead("read")
			e.see("first write", errorOf(e.Write([]byte("x"))))
			e.settle()
			e.see("second write", errorOf(e.Write([]byte("x"))))
			e.seeRead("read after the writes")
		},
		func(e end) {
			check(e.Close())
			e.meet()
		}},
	{"close with unread data",
		func(e end) {
			e.send("ab")
			e.seeRead("read")
			e.seeRead("read again")
			e.see("write", errorOf(e.Write([]byte("x"))))
		},
		func(e end) {
			must(readSome(e, 1))
			check(e.Close())
		}},
	{"linger 0",
		func(e end) {
			e.settle()
			e.see("write", errorOf(e.Write([]byte("x"))))
			e.see("write again", errorOf(e.Write([]byte("x"))))
			e.seeRead("read")
		},
		func(e end) {
			if tcp, ok := e.stream.(*net.TCPConn); ok {
				check(tcp.SetLinger(0))
			}
			check(e.Close())
			e.meet()
		}},
	{"data before a close",
		func(e end) {
			e.settle()
			e.seeAll("read")
		},
		func(e end) {
			e.send("last words")
			check(e.Close())
			e.meet()
		}},
	{"deadlines",
		func(e end) {
			start := time.Now()
			check(e.SetReadDeadline(start.Add(settleTime)))
			e.seeRead("future")
			e.see("waited", time.Since(start) >= settleTime)
			check(e.SetDeadline(start))
			e.see("past write", errorOf(e.Write([]byte("x"))))
			check(e.SetDeadline(time.Time{}))
			e.see("present", interrupt(func() error { return errorOf(readSome(e, 1)) }, func() { check(e.SetDeadline(start)) }))
			check(e.SetDeadline(time.Time{}))
			e.meet()
			e.seeRead("cleared")
		},
		func(e end) {
			e.meet()
			e.send("late")
		}},
	{"close while reading",
		func(e end) {
			e.see("read", interrupt(func() error { return errorOf(readSome(e, 1)) }, func() { check(e.Close()) }))
			e.see("close again", e.Close())
		},
		func(e end) { e.seeRead("read") }},
	{"close while writing",
		func(e end) {
			e.see("write", interrupt(func() error { return errorOf(e.Write(make([]byte, 32<<20))) }, func() { check(e.Close()) }))
		},
		idle},
	{"peer closes while writing",
		func(e end) {
			e.see("fails", interrupt(func() error { return errorOf(e.Write(make([]byte, 32<<20))) }, e.meet) != nil)
		},
		func(e end) {
			e.meet()
			check(e.Close())
		}},
	{"large echo",
		func(e end) {
			go func() {
				_, _ = e.Write(pattern(5 << 20))
				_ = e.CloseWrite()
			}()
			e.seeAll("read")
		},
		func(e end) {
			n, err := io.Copy(e.stream, e.stream) // uses splice where it can
			e.see("copied", n, err)
			check(e.CloseWrite())
		}},
	{"backpressure",
		func(e end) {
			written, err := writeUntilBlocked(e)
			e.see("blocked", err)
			e.meet()
			e.send("!")
			check(e.CloseWrite())
			e.see("all arrived", string(must(io.ReadAll(e))) == fmt.Sprint(written+1))
		},
		func(e end) {
			e.meet()
			e.send(fmt.Sprint(must(io.Copy(io.Discard, e))))
			check(e.CloseWrite())
		}},
	{"writev",
		func(e end) {
			buffers := append(net.Buffers{[]byte("head"), nil}, bytes.SplitAfter(pattern(1<<20), []byte{0})...)
			e.see("written", must(buffers.WriteTo(e.stream)))
			check(e.CloseWrite())
		},
		func(e end) { e.seeAll("read") }},
	{"copy between files",
		func(e end) {
			file := must(os.CreateTemp("", ""))
			must(file.Write(pattern(300_000)))
			must(file.Seek(1000, io.SeekStart))
			e.see("limited", must(io.CopyN(e.stream, file, 5000)))
			e.see("rest", must(io.Copy(e.stream, file)), must(file.Seek(0, io.SeekCurrent)))
			check(e.CloseWrite())
		},
		func(e end) {
			file := must(os.CreateTemp("", ""))
			e.see("copied", must(io.Copy(file, e.stream)), crc32.ChecksumIEEE(must(os.ReadFile(file.Name()))))
		}},
	{"FileConn",
		func(e end) {
			file := must(e.File())
			e.see("mode", must(file.Stat()).Mode().Type())
			copied := must(net.FileConn(file))
			e.see("copy", fmt.Sprintf("%T", copied), copied.RemoteAddr().String() == e.RemoteAddr().String())
			check(file.Close())
			check(e.Close())
			must(copied.Write([]byte("ping")))
			e.see("response", must(readExactly(copied, 4)))
			check(copied.Close())
		},
		func(e end) {
			e.see("request", must(readExactly(e, 4)))
			e.send("pong")
			e.seeRead("after the last copy is closed")
		}},
	{"peek",
		func(e end) {
			buffer := make([]byte, 10)
			withDescriptor(e.stream, func(fd int) {
				_, _, err := unix.Recvfrom(fd, buffer, unix.MSG_PEEK|unix.MSG_DONTWAIT)
				e.see("nothing", err)
				e.meet()
				ready := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
				e.see("poll", pollRetrying(ready, 10_000), ready[0].Revents)
				n, _, err := unix.Recvfrom(fd, buffer, unix.MSG_PEEK)
				e.see("something", buffer[:max(n, 0)], err)
				e.see("queued", must(unix.IoctlGetInt(fd, unix.SIOCINQ)))
			})
			e.seeRead("read")
		},
		func(e end) {
			e.meet()
			e.send("hello")
		}},
}
