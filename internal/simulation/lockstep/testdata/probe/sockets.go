package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/nettest"
	"golang.org/x/sys/unix"
)

func withDescriptor(conn any, use func(fd int)) {
	raw := must(conn.(syscall.Conn).SyscallConn())
	check(raw.Control(func(fd uintptr) { use(int(fd)) }))
}

// pollRetrying hides the interruptions by the Go runtime's own signals.
func pollRetrying(fds []unix.PollFd, milliseconds int) int {
	for {
		n, err := unix.Poll(fds, milliseconds)
		if !errors.Is(err, unix.EINTR) {
			return must(n, err)
		}
	}
}

func tryDial(network, address string) error {
	conn, err := net.DialTimeout(network, address, 10*time.Second)
	if err != nil {
		return err
	}
	return conn.Close()
}

func tryListen(network, address string) error {
	listener, err := net.Listen(network, address)
	if err != nil {
		return err
	}
	return listener.Close()
}

func resolver(see observer) {
	for _, host := range []string{"n1", "n2", "N3", "localhost", "10.77.0.2"} {
		addresses, err := net.LookupHost(host)
		see(host, addresses, err)
	}
	names, err := net.LookupAddr("10.77.0.2")
	see("reverse", names, err)
	_, err = net.LookupHost("missing.invalid")
	see("unknown name", errors.As(err, new(*net.DNSError)))
	see("port", must(net.LookupPort("tcp", "https")))
	see("address", must(net.ResolveTCPAddr("tcp", "n2:80")))
}

func interfaces(see observer) {
	for _, address := range must(net.InterfaceAddrs()) {
		if network := address.(*net.IPNet); network.IP.To4() != nil {
			see("address " + network.String())
		}
	}
	for _, device := range must(net.Interfaces()) {
		if device.Flags&net.FlagUp == 0 {
			continue // Linux adds unused tunnels, depending on its modules
		}
		own := slices.DeleteFunc(must(device.Addrs()), func(a net.Addr) bool { return a.(*net.IPNet).IP.To4() == nil })
		see(device.Name, device.Flags, device.MTU, len(device.HardwareAddr), own, must(net.InterfaceByIndex(device.Index)).Name)
	}
}

func listeners(see observer) {
	private := must(net.Listen("tcp", "127.0.0.1:7101"))
	public := must(net.Listen("tcp", ":7102"))
	must(net.Listen("tcp4", "0.0.0.0:7103"))
	must(net.Listen("tcp", *name+":7104"))
	see("addresses", private.Addr(), public.Addr())

	check(dialWhenReady("tcp", nextNode()+":7104").Close())
	for _, host := range []string{"127.0.0.1", "127.0.0.2", "0.0.0.0", *name, nextNode()} {
		for port := 7100; port <= 7104; port++ {
			address := fmt.Sprint(host, ":", port)
			see("dial "+address, tryDial("tcp", address))
		}
	}
	for _, host := range []string{"", "127.0.0.1", "127.0.0.2", *name, nextNode()} {
		for port := 7101; port <= 7104; port++ {
			address := fmt.Sprint(host, ":", port)
			see("listen "+address, tryListen("tcp", address))
		}
	}
	see("UDP has its own ports", must(net.ListenPacket("udp", ":7102")).Close())

	listenerLifetime(see)
	listenerBacklog(see)
	listenersOnIPv6(see)
}

// listenerBacklog observes TCP_INFO, in which a listener has the length and the limit of its backlog.
func listenerBacklog(see observer) {
	const limit = 2
	address := &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: 7115}
	listener := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
	check(unix.Bind(listener, address))
	seeBacklog := func(label string) {
		time.Sleep(settleTime)
		info := must(unix.GetsockoptTCPInfo(listener, unix.IPPROTO_TCP, unix.TCP_INFO))
		see(label, info.State, info.Unacked, info.Sacked)
	}
	connect := func() {
		client := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK, 0))
		_ = unix.Connect(client, address) // it continues in the background
	}

	check(unix.Listen(listener, 1))
	seeBacklog("empty backlog")
	check(unix.Listen(listener, limit))
	connect()
	connect()
	seeBacklog("backlog of two")
	_, _, err := unix.Accept(listener)
	check(err)
	seeBacklog("backlog after accept")
	for range 2 * limit {
		connect()
	}
	seeBacklog("full backlog")
}

func listenerLifetime(see observer) {
	listener := must(net.Listen("tcp", "127.0.0.1:7110")).(*net.TCPListener)
	accept := func() error { return errorOf(listener.Accept()) }
	check(listener.SetDeadline(time.Now().Add(settleTime)))
	see("accept deadline", accept())
	check(listener.SetDeadline(time.Time{}))
	see("close while accepting", interrupt(accept, func() { check(listener.Close()) }))
	see("dial after close", tryDial("tcp", "127.0.0.1:7110"))

	listener = must(net.Listen("tcp", "127.0.0.1:7110")).(*net.TCPListener)
	file := must(listener.File())
	copied := must(net.FileListener(file))
	check(errors.Join(file.Close(), listener.Close()))
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 3), Port: 7111}}
	early := must(dialer.Dial("tcp", "127.0.0.1:7110"))
	must(early.Write([]byte("early")))
	accepted := must(copied.Accept())
	see("write before accept", must(readExactly(accepted, 5)), accepted.RemoteAddr())

	waiting := must(net.Dial("tcp", "127.0.0.1:7110"))
	time.Sleep(settleTime)
	check(copied.Close())
	see("never accepted", errorOf(readSome(waiting, 1)))
	see("listen while a connection is open", tryListen("tcp", "127.0.0.1:7110"))

	first := must(net.Listen("tcp", ":0")).Addr().(*net.TCPAddr).Port
	second := must(net.Listen("tcp", ":0")).Addr().(*net.TCPAddr).Port
	see("ephemeral ports", first != second, first >= 32768)

	shared := net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) { check(unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)) })
	}}
	must(shared.Listen(context.Background(), "tcp", ":7112"))
	see("SO_REUSEPORT", errorOf(shared.Listen(context.Background(), "tcp", ":7112")), tryListen("tcp", ":7112"))
}

func listenersOnIPv6(see observer) {
	dual := must(net.Listen("tcp", "[::]:7120"))
	defer dual.Close()
	for _, address := range []string{"127.0.0.1:7120", "[::ffff:127.0.0.1]:7120"} {
		check(tryDial("tcp", address))
		see("dual stack from "+address, must(dual.Accept()).LocalAddr())
	}
}

// connectedPair returns both ends of a connection within this node.
func connectedPair(network, address string) (client, server net.Conn) {
	listener := must(net.Listen(network, address))
	defer listener.Close()
	return must(net.Dial(network, listener.Addr().String())), must(listener.Accept())
}

func socketOptions(see observer) {
	client, server := connectedPair("tcp", "127.0.0.1:0")
	defer server.Close()
	tcp := client.(*net.TCPConn)
	options := func(see observer) {
		withDescriptor(tcp, func(fd int) {
			for label, option := range map[string][2]int{
				"type": {unix.SOL_SOCKET, unix.SO_TYPE}, "domain": {unix.SOL_SOCKET, unix.SO_DOMAIN},
				"error": {unix.SOL_SOCKET, unix.SO_ERROR}, "listening": {unix.SOL_SOCKET, unix.SO_ACCEPTCONN},
				"keepalive": {unix.SOL_SOCKET, unix.SO_KEEPALIVE}, "nodelay": {unix.IPPROTO_TCP, unix.TCP_NODELAY},
				"idle": {unix.IPPROTO_TCP, unix.TCP_KEEPIDLE}, "user timeout": {unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT},
			} {
				value, err := unix.GetsockoptInt(fd, option[0], option[1])
				see(label, value, err)
			}
		})
	}
	options(see.within("default"))

	see("set", tcp.SetNoDelay(false), tcp.SetKeepAlivePeriod(time.Minute), tcp.SetKeepAlive(false), tcp.SetLinger(3),
		tcp.SetReadBuffer(32<<10), tcp.SetWriteBuffer(32<<10))
	withDescriptor(tcp, func(fd int) {
		see("set user timeout", unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 5000))
		see("linger", *must(unix.GetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER)))
		see("receive buffer", must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)))
		see("TCP state", must(unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)).State)
		see("protocol", must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_PROTOCOL)))
		see("keep-alive probes", must(unix.GetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_KEEPCNT)))
	})
	options(see.within("changed"))
}

// rawSockets uses blocking sockets without package net.
func rawSockets(see observer) {
	address := &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: 7200}
	open := func() int { return must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)) }
	listener := open()
	_, _, err := unix.Accept(listener)
	see("accept before listen", err)
	see("unconnected", errorOf(unix.Read(listener, make([]byte, 1))), errorOf(unix.Getpeername(listener)))
	see("seek and sync", errorOf(unix.Seek(listener, 0, io.SeekStart)), unix.Fsync(listener))
	see("refused", unix.Connect(open(), address))
	see("bind", unix.Bind(listener, address), unix.Bind(listener, address), unix.Bind(open(), address), unix.Listen(listener, 8))

	client := open()
	var server int
	see("accept", interrupt(func() (err error) {
		server, _, err = unix.Accept(listener)
		return err
	}, func() { check(unix.Connect(client, address)) }))
	see("connect again", unix.Connect(client, address))

	head := make([]byte, 2)
	tail := make([]byte, 3)
	see("readv", interrupt(func() error { return errorOf(unix.Readv(server, [][]byte{head, tail})) },
		func() { check(unix.Sendmsg(client, []byte("hello"), nil, nil, 0)) }), head, tail)
	check(unix.SetNonblock(server, true))
	see("nonblocking read", errorOf(unix.Read(server, head)))
}

func unixSockets(see observer) {
	const path = "/tmp/listener.sock"
	see("missing", tryDial("unix", path))
	listener := must(net.Listen("unix", path)).(*net.UnixListener)
	see("listening", listener.Addr(), must(os.Stat(path)).Mode().Type(), tryListen("unix", path), tryDial("unix", path))
	check(listener.Close())
	see("removed on close", errorOf(os.Stat(path)))

	listener = must(net.Listen("unix", path)).(*net.UnixListener)
	listener.SetUnlinkOnClose(false)
	check(listener.Close())
	see("stale", tryDial("unix", path), tryListen("unix", path), os.Remove(path), tryListen("unix", path))
	see("missing directory", tryListen("unix", "/tmp/missing/listener.sock"))

	relative := must(net.Listen("unix", "relative.sock"))
	see("relative path", tryDial("unix", "/data/relative.sock"), relative.Close())
	abstract := must(net.Listen("unix", "@probe"))
	see("abstract", abstract.Addr(), tryDial("unix", "@probe"), tryDial("unix", "@other"), abstract.Close())

	pair := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	left := os.NewFile(uintptr(pair[0]), "left")
	right := os.NewFile(uintptr(pair[1]), "right")
	must(left.WriteString("pair"))
	check(left.Close())
	see("socketpair", must(io.ReadAll(right)))
}

func secureConnections(see observer) {
	identity := must(tls.LoadX509KeyPair(*certFile, *keyFile))
	roots := x509.NewCertPool()
	roots.AddCert(identity.Leaf)
	config := &tls.Config{
		Certificates: []tls.Certificate{identity}, RootCAs: roots, ClientCAs: roots, ClientAuth: tls.RequireAndVerifyClientCert,
	}
	server := http.Server{Addr: ":7443", TLSConfig: config.Clone(), Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprint(w, *name, " ", r.Proto, " ", r.TLS.ServerName)
	})}
	go func() { _ = server.ListenAndServeTLS("", "") }()

	address := nextNode() + ":7443"
	check(dialWhenReady("tcp", address).Close())
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config.Clone(), ForceAttemptHTTP2: true}}
	response := must(client.Get("https://" + address))
	see("response", must(io.ReadAll(response.Body)), tls.VersionName(response.TLS.Version))

	config.ServerName = "other"
	see("wrong name", errorOf(tls.Dial("tcp", address, config)))
}

// connSuite runs the tests that golang.org/x/net has for implementations of net.Conn.
func connSuite(see observer) {
	done := make(chan struct{})
	suite := func(t *testing.T) {
		for _, r := range [][2]string{{"tcp", "127.0.0.1:0"}, {"unix", "/tmp/suite.sock"}} {
			see(r[0], t.Run(r[0], func(t *testing.T) {
				nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
					client, server := connectedPair(r[0], r[1])
					return client, server, func() { _ = errors.Join(client.Close(), server.Close()) }, nil
				})
			}))
		}
		close(done)
		select {} // testing.Main would exit
	}

	testing.Init()
	check(flag.Set("test.v", "true"))
	matchAll := func(_, _ string) (bool, error) { return true, nil }
	go testing.Main(matchAll, []testing.InternalTest{{Name: "TestConn", F: suite}}, nil, nil)
	<-done
}
