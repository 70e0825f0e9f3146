package main

import (
	"hash/crc32"
	"net"
	"time"

	"golang.org/x/sys/unix"
)

func udpAddress(text string) *net.UDPAddr { return must(net.ResolveUDPAddr("udp", text)) }

func localDatagrams(see observer) {
	server := must(net.ListenUDP("udp", udpAddress("127.0.0.1:7300")))
	client := must(net.ListenUDP("udp", udpAddress(":7301")))
	see("addresses", server.LocalAddr(), client.LocalAddr(), server.RemoteAddr() == nil)
	see("in use", errorOf(net.ListenUDP("udp", udpAddress(":7300"))))
	see("buffers", server.SetReadBuffer(2<<20), server.SetWriteBuffer(2<<20))
	see("no destination", errorOf(client.Write([]byte("x"))))
	see("too large", errorOf(client.WriteTo(make([]byte, 65508), server.LocalAddr())))
	see("nobody listens", errorOf(client.WriteTo([]byte("x"), udpAddress("127.0.0.1:7309"))))

	buffer := make([]byte, 8)
	for _, text := range []string{"one", "two", "", "longer than the buffer", "next"} {
		must(client.WriteTo([]byte(text), server.LocalAddr()))
		n, controlSize, flags, from, err := server.ReadMsgUDP(buffer, make([]byte, 64))
		see("message "+text, buffer[:n], controlSize, flags&unix.MSG_TRUNC != 0, from, err)
	}
	must(client.WriteTo([]byte("first"), server.LocalAddr()))
	must(client.WriteTo([]byte("second"), server.LocalAddr()))
	for _, which := range []string{"first", "second", "missing"} {
		var size int
		check(must(server.SyscallConn()).Control(func(fd uintptr) { size = must(unix.IoctlGetInt(int(fd), unix.TIOCINQ)) }))
		see("size of the "+which+" datagram", size)
		if size > 0 {
			must(readSome(server, size))
		}
	}
	_, _, err := server.WriteMsgUDP([]byte("reply"), nil, udpAddress("127.0.0.1:7301"))
	check(err)
	n, from, err := client.ReadFromUDPAddrPort(buffer)
	see("reply", buffer[:n], from, err)

	must(client.WriteTo([]byte("x"), udpAddress(*name+":7300")))
	check(server.SetReadDeadline(time.Now().Add(settleTime)))
	see("other address of the node", errorOf(readSome(server, 8)))
	check(server.SetReadDeadline(time.Time{}))

	connected := must(net.DialUDP("udp", udpAddress("127.0.0.1:7302"), udpAddress("127.0.0.1:7300")))
	must(client.WriteTo([]byte("stranger"), connected.LocalAddr()))
	must(server.WriteTo([]byte("partner"), connected.LocalAddr()))
	see("connected", connected.RemoteAddr(), must(readSome(connected, 8)))

	see("close while reading", interrupt(func() error { return errorOf(readSome(server, 8)) }, func() { check(server.Close()) }))
	must(connected.Write([]byte("x")))
	check(connected.SetReadDeadline(time.Now().Add(5 * time.Second)))
	see("port unreachable", errorOf(readSome(connected, 8)))
}

func peerDatagrams(see observer) {
	echo := must(net.ListenPacket("udp", ":7310"))
	go func() {
		buffer := make([]byte, 1<<16)
		for {
			if n, from, err := echo.ReadFrom(buffer); err == nil {
				_, _ = echo.WriteTo(buffer[:n], from)
			}
		}
	}()
	taken := must(net.DialUDP("udp", udpAddress(*name+":7311"), udpAddress(*name+":7310")))
	go func() { _, _ = readSome(taken, 1) }() // keeps it open
	ready := must(net.Listen("tcp", ":7310"))
	go func() {
		for errorOf(ready.Accept()) == nil {
		}
	}()
	check(dialWhenReady("tcp", nextNode()+":7310").Close())

	connected := must(net.Dial("udp", nextNode()+":7310"))
	local := connected.LocalAddr().(*net.UDPAddr)
	see("addresses", local.IP, local.Port >= 32768, connected.RemoteAddr())
	for label, size := range map[string]int{"empty": 0, "small": 100, "fragmented": 9000, "largest": 65507} {
		must(connected.Write(pattern(size)))
		reply := must(readSome(connected, 1<<16))
		see(label, len(reply), crc32.ChecksumIEEE([]byte(reply)))
	}

	unconnected := must(net.ListenPacket("udp4", *name+":0"))
	must(unconnected.WriteTo([]byte("truncated"), connected.RemoteAddr()))
	buffer := make([]byte, 5)
	n, from, err := unconnected.ReadFrom(buffer)
	see("unconnected", buffer[:n], from, err)

	closedPorts(see.within("closed port"))
}

// closedPorts sends few datagrams, because Linux limits the rate of ICMP messages.
func closedPorts(see observer) {
	closed := udpAddress(nextNode() + ":7319")
	receive := func(conn *net.UDPConn, timeout time.Duration) error {
		check(conn.SetReadDeadline(time.Now().Add(timeout)))
		return errorOf(readSome(conn, 8))
	}

	connected := must(net.DialUDP("udp", nil, closed))
	see("connected", errorOf(connected.Write([]byte("x"))), receive(connected, 5*time.Second), receive(connected, settleTime))

	unconnected := must(net.ListenUDP("udp4", nil))
	see("unconnected", errorOf(unconnected.WriteTo([]byte("x"), closed)), receive(unconnected, settleTime))
	check(must(unconnected.SyscallConn()).Control(func(fd uintptr) { check(unix.SetsockoptInt(int(fd), unix.SOL_IP, unix.IP_RECVERR, 1)) }))
	see("IP_RECVERR", errorOf(unconnected.WriteTo([]byte("x"), closed)), receive(unconnected, 5*time.Second))

	taken := must(net.DialUDP("udp", nil, udpAddress(nextNode()+":7311")))
	see("connected to another sender", errorOf(taken.Write([]byte("x"))), receive(taken, 5*time.Second))
}

// outsideAddresses observes the default route, which leads nowhere. The addresses are reserved for documentation.
func outsideAddresses(see observer) {
	const outside = "192.0.2.1:7320"
	connected := must(net.Dial("udp", outside))
	see("addresses", connected.LocalAddr().(*net.UDPAddr).IP, connected.RemoteAddr())
	see("send", errorOf(connected.Write([]byte("x"))))
	check(connected.SetReadDeadline(time.Now().Add(settleTime)))
	see("receive", errorOf(readSome(connected, 8)))

	see("send unconnected", errorOf(must(net.ListenPacket("udp", ":0")).WriteTo([]byte("x"), udpAddress(outside))))
	see("tcp", errorOf(net.DialTimeout("tcp", outside, time.Second)))
	see("ipv6", errorOf(net.Dial("udp", "[2001:db8::1]:7320")))
}
