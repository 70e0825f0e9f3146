package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// senders is so many that a fair choice between two sockets practically never misses one.
const senders = 40

func withOption(option int) *net.ListenConfig {
	return &net.ListenConfig{Control: func(_, _ string, raw syscall.RawConn) error {
		return raw.Control(func(fd uintptr) { check(unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, option, 1)) })
	}}
}

// replyOnPort opens a TCP and a UDP socket that reply with a label, and returns a function that closes them.
func replyOnPort(address, label string) (stop func()) {
	config := withOption(unix.SO_REUSEPORT)
	config.SetMultipathTCP(false)
	packets := must(config.ListenPacket(context.Background(), "udp4", address))
	go replyToPackets(packets, label)

	listener := must(config.Listen(context.Background(), "tcp4", address))
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = io.WriteString(conn, label)
			_ = conn.Close()
		}
	}()
	return func() {
		check(listener.Close())
		check(packets.Close())
	}
}

func replyToPackets(packets net.PacketConn, label string) {
	buffer := make([]byte, 1)
	for _, from, err := packets.ReadFrom(buffer); err == nil; _, from, err = packets.ReadFrom(buffer) {
		_, _ = packets.WriteTo([]byte(label), from)
	}
}

// repliers returns the labels that many senders get. A sender of datagrams asks twice, and joins both labels.
func repliers(network, address string) map[string]bool {
	labels := map[string]bool{}
	for range senders {
		conn := must(net.Dial(network, address))
		check(conn.SetDeadline(time.Now().Add(5 * time.Second)))
		label := ""
		if network == "udp" {
			must(conn.Write([]byte("?")))
			must(conn.Write([]byte("?")))
			label = must(readSome(conn, 1))
		}
		labels[label+must(readSome(conn, 1))] = true
		check(conn.Close())
	}
	return labels
}

func sharedPorts(see observer) {
	seeBoth := func(label, address string) { see(label, repliers("tcp", address), repliers("udp", address)) }

	replyOnPort(":7340", "a")
	replyOnPort(":7340", "b")
	closeFirst := replyOnPort(":7341", "a")
	replyOnPort(":7341", "b")
	closeFirst()
	replyOnPort(":7342", "a")
	replyOnPort(*name+":7342", "b")
	replyOnPort(":7343", "r")
	check(dialWhenReady("tcp", nextNode()+":7343").Close())

	for label, host := range map[string]string{"local": *name, "remote": nextNode()} {
		seeBoth(label+" spread", host+":7340")
		seeBoth(label+" after a close", host+":7341")
		seeBoth(label+" specific address", host+":7342")
	}

	for i := range 2 {
		go replyToPackets(must(withOption(unix.SO_REUSEADDR).ListenPacket(context.Background(), "udp4", ":7344")), fmt.Sprint(i))
	}
	see("SO_REUSEADDR for datagrams", repliers("udp", "127.0.0.1:7344"))

	var streams [2]int
	for i := range streams {
		streams[i] = must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
		check(unix.SetsockoptInt(streams[i], unix.SOL_SOCKET, unix.SO_REUSEADDR, 1))
		see(fmt.Sprint("SO_REUSEADDR bind ", i), unix.Bind(streams[i], &unix.SockaddrInet4{Port: 7345}))
	}
	see("SO_REUSEADDR listen", unix.Listen(streams[0], 1), unix.Listen(streams[1], 1))
}
