// Command idler keeps one connection from n2 to n1 for each way to notice that a peer has gone, and logs when they end. It also serves an
// empty set, so that capsize finds it ready.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const interval = 100 * time.Millisecond

func main() {
	if os.Args[1] == "n1" {
		go accept()
	} else {
		probing := net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 1}
		go watch("idle", dial(net.Dialer{KeepAlive: -1}))
		go watch("keep-alive", dial(net.Dialer{KeepAliveConfig: probing}))
		go send("sender", dial(net.Dialer{KeepAlive: -1}))
		go send("user timeout", dial(net.Dialer{KeepAlive: -1, Control: setUserTimeout}))
	}

	http.HandleFunc("GET /sets/", func(w http.ResponseWriter, _ *http.Request) { _, _ = fmt.Fprint(w, "[]") })
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func accept() {
	listener, err := (&net.ListenConfig{KeepAlive: -1}).Listen(context.Background(), "tcp", ":9000")
	for err == nil {
		var conn net.Conn
		if conn, err = listener.Accept(); err == nil {
			go func() { _, _ = io.Copy(io.Discard, conn) }()
		}
	}
	log.Fatal(err)
}

func dial(dialer net.Dialer) net.Conn {
	for ; ; time.Sleep(interval) {
		if conn, err := dialer.Dial("tcp", "n1:9000"); err == nil {
			return conn
		}
	}
}

func setUserTimeout(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		if err := unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 500); err != nil {
			log.Fatal(err)
		}
	})
}

// send sends a byte now and then, until that fails.
func send(name string, conn net.Conn) {
	var err error
	for ; err == nil; time.Sleep(interval) {
		_, err = conn.Write([]byte{0})
	}
	log.Printf("%s: %v", name, err)
}

func watch(name string, conn net.Conn) {
	_, err := conn.Read(make([]byte, 1))
	log.Printf("%s: %v", name, err)
}
