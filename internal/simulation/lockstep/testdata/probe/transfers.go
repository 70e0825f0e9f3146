package main

import (
	"hash/crc32"
	"io"
	"net"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

func descriptor(file *os.File) int { return int(file.Fd()) }

func position(file *os.File) int64 { return must(file.Seek(0, io.SeekCurrent)) }

// outcome returns the result of a call, or its error.
func outcome[T any](result T, err error) any {
	if err != nil {
		return err
	}
	return result
}

func transfers(see observer) {
	in := scratch("transfers")
	source := create(in("source"), "0123456789")
	target := create(in("target"), "")
	copyRange := func(from *os.File, fromOffset *int64, to *os.File, toOffset *int64, length int) any {
		return outcome(unix.CopyFileRange(descriptor(from), fromOffset, descriptor(to), toOffset, length, 0))
	}

	see("copy", copyRange(source, nil, target, nil, 4), position(source), position(target), content(in("target")))
	from, to := int64(8), int64(6)
	see("copy at offsets", copyRange(source, &from, target, &to, 100), position(source), position(target), content(in("target")))
	see("offsets after a copy", from, to)
	see("copy at the end", copyRange(source, &from, target, nil, 100))
	see("copy within a file", copyRange(source, new(int64(0)), source, new(int64(10)), 100), content(in("source")))
	see("copy an overlap", copyRange(source, new(int64(0)), source, new(int64(2)), 5))
	see("copy to a reader", copyRange(source, nil, must(os.Open(in("target"))), nil, 1))
	see("copy to an appender", copyRange(source, nil, must(os.OpenFile(in("target"), os.O_WRONLY|os.O_APPEND, 0)), nil, 1))
	see("copy a directory", copyRange(must(os.Open(in("."))), nil, target, nil, 1))
	see("copy to another file system", copyRange(source, nil, create("/tmp/transferred", ""), nil, 1))
	large := create(in("large"), string(pattern(3<<20)))
	see("copy in one call", copyRange(large, nil, create(in("whole"), ""), nil, 1<<30), crc32.ChecksumIEEE(must(os.ReadFile(in("whole")))))

	var pipe [2]int
	check(unix.Pipe(pipe[:]))
	see("copy to a pipe", outcome(unix.CopyFileRange(descriptor(source), nil, pipe[1], nil, 1, 0)))
	see("splice without a pipe", outcome(unix.Splice(descriptor(source), nil, descriptor(target), nil, 1, 0)))
	see("splice an empty pipe", outcome(unix.Splice(pipe[0], nil, descriptor(target), nil, 1, unix.SPLICE_F_NONBLOCK)))
	see("splice to a pipe", outcome(unix.Splice(descriptor(source), new(int64(1)), pipe[1], nil, 3, 0)))
	see("sendfile to a pipe", outcome(unix.Sendfile(pipe[1], descriptor(source), nil, 2)), position(source))
	see("splice from a pipe", outcome(unix.Splice(pipe[0], nil, descriptor(target), new(int64(0)), 100, 0)), content(in("target")))

	see("pwritev2", outcome(unix.Pwritev2(descriptor(target), [][]byte{[]byte("ab")}, -1, 0)), position(target))
	buffer := make([]byte, 3)
	see("preadv2", outcome(unix.Preadv2(descriptor(target), [][]byte{buffer}, 3, 0)), buffer)

	relay(see, must(os.Open(in("large"))))
}

// relay sends a file through a proxy. Package net uses sendfile for the first connection, and splice for the second.
func relay(see observer, file *os.File) {
	listener := must(net.Listen("tcp", "127.0.0.1:7330"))
	connect := func() (client, server net.Conn) {
		return must(net.Dial("tcp", listener.Addr().String())), must(listener.Accept())
	}
	sender, proxyIn := connect()
	proxyOut, receiver := connect()
	pump := func(to net.Conn, from io.Reader) {
		must(to.(*net.TCPConn).ReadFrom(from))
		check(to.Close())
	}

	go pump(sender, file)
	go pump(proxyOut, proxyIn)
	received := must(io.ReadAll(receiver))
	see("relay", len(received), crc32.ChecksumIEEE(received))
}

func attributes(see observer) {
	in := scratch("attributes")
	file := create(in("a"), "")
	check(os.Symlink("a", in("link")))
	get := func(path, name string) any {
		value := make([]byte, 16)
		size, err := unix.Getxattr(path, name, value)
		return outcome(value[:max(size, 0)], err)
	}
	list := func(path string) []string {
		buffer := make([]byte, 256)
		names := strings.Split(string(buffer[:must(unix.Listxattr(path, buffer))]), "\x00")
		return slices.DeleteFunc(slices.Sorted(slices.Values(names)), func(name string) bool { return !strings.HasPrefix(name, "user.") })
	}

	see("none", get(in("a"), "user.x"), list(in("a")), unix.Removexattr(in("a"), "user.x"), get(in("missing"), "user.x"))
	see("set", unix.Setxattr(in("a"), "user.x", []byte("one"), 0), get(in("link"), "user.x"))
	see("empty value", unix.Fsetxattr(descriptor(file), "user.y", nil, 0), get(in("a"), "user.y"), list(in("a")))
	see("size", outcome(unix.Fgetxattr(descriptor(file), "user.x", nil)), outcome(unix.Getxattr(in("a"), "user.x", make([]byte, 2))))
	see("flags", unix.Setxattr(in("a"), "user.x", nil, unix.XATTR_CREATE), unix.Setxattr(in("a"), "user.z", nil, unix.XATTR_REPLACE))
	see("link", unix.Lsetxattr(in("link"), "user.x", nil, 0), outcome(unix.Lgetxattr(in("link"), "user.x", nil)))
	see("directory", unix.Setxattr(in("."), "user.d", []byte("dir"), 0), get(in("."), "user.d"))
	see("invalid", unix.Setxattr(in("a"), "unknown.x", nil, 0), unix.Setxattr(in("a"), "user.x", make([]byte, 1<<17), 0))
	see("read-only file system", unix.Setxattr("/etc/hosts", "user.x", nil, 0))
	see("rename and remove", os.Rename(in("a"), in("b")), unix.Fremovexattr(descriptor(file), "user.y"), list(in("b")))
}
