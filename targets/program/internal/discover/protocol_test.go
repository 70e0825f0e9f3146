package discover

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// handling starts a server that calls a function for each connection, and closes the connection afterwards.
func handling(t *testing.T, handle func(net.Conn)) Dialer {
	l := listen(t)
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				handle(conn)
			}()
		}
	}()
	return dialer(l)
}

// greeting starts a server that speaks first, after a delay.
func greeting(t *testing.T, delay time.Duration, text string) Dialer {
	return handling(t, func(conn net.Conn) {
		time.Sleep(delay)
		roundTrip(conn, text)
	})
}

// expecting starts a server that responds to one message, and has another response for all others.
func expecting(t *testing.T, message, response, otherwise string) Dialer {
	return handling(t, func(conn net.Conn) {
		if string(receive(conn)) == message {
			_, _ = io.WriteString(conn, response)
		} else {
			_, _ = io.WriteString(conn, otherwise)
		}
	})
}

var mariadbGreeting = mysqlPacket(0, []byte("\x0a11.8.3-MariaDB\x00\x05\x00\x00\x00abcdefgh\x00"))

func TestProtocolTellsClientPortsFromOthers(t *testing.T) {
	t.Parallel()
	version := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"etcdserver":"3.6.0"}`) }
	etcdPeer := serve(t, map[string]http.HandlerFunc{"/version": version, "/raft/probing": func(http.ResponseWriter, *http.Request) {}})
	const amqp1, settings = "AMQP\x03\x01\x00\x00", "\x00\x00\x00\x04\x00\x00\x00\x00\x00"

	for _, test := range []struct {
		name, want string
		dial       Dialer
	}{
		{"MariaDB", "mysql", greeting(t, 0, mariadbGreeting)},
		{"a late greeting", "mysql", greeting(t, 2*greetingTimeout, mariadbGreeting)},
		{"a refused host", "mysql", greeting(t, 0, mysqlPacket(0, []byte("\xff\x6a\x04Host is not allowed to connect")))},
		{"MySQL's X protocol", "", greeting(t, 0, "\x05\x00\x00\x00\x0b\x08\x05\x1a\x00")},
		{"Galera's replication", "", greeting(t, 0, "$\x00\x00\x02\r\n\x51\x7c\x00\x01\x10\x00")},
		{"NATS", "nats", greeting(t, 0, `INFO {"server_id":"A","client_id":5} `+"\r\n")},
		{"a NATS route", "", greeting(t, 0, `INFO {"server_id":"A","cluster":"c"} `+"\r\n")},
		{"a NATS leaf node", "", greeting(t, 0, `INFO {"server_id":"A","client_id":5,"leafnode_urls":["n1:7422"]} `+"\r\n")},
		{"ZooKeeper", "zookeeper", expecting(t, zookeeperHealth, "imok", "")},
		{"no whitelist", "zookeeper", expecting(t, zookeeperHealth, "ruok is not executed because it is not in the whitelist.\n", "")},
		{"RabbitMQ", "amqp", expecting(t, amqpHeader, "\x01\x00\x00\x00\x00\x02\x00\x00\x0a\x00\x0a\x00\x09", amqp1)},
		{"only AMQP 1.0", "", replying(t, amqp1)},
		{"a password", "redis", replying(t, "-NOAUTH Authentication required.\r\n")},
		{"protected mode", "redis", greeting(t, 0, "-DENIED Redis is running in protected mode\r\n")},
		{"an etcd peer", "", etcdPeer.Dial},
		{"SQL beside gRPC", "postgres", expecting(t, postgresTLS, "N", settings)},
	} {
		if got := Protocol(t.Context(), test.dial); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestProtocolFinishesTheHandshakeOfMySQL(t *testing.T) {
	t.Parallel()
	received := make(chan string, 2)
	dial := handling(t, func(conn net.Conn) {
		received <- string(roundTrip(conn, mariadbGreeting))
		received <- string(roundTrip(conn, mysqlPacket(2, []byte("\xfecaching_sha2_password\x00"))))
	})

	if got := Protocol(t.Context(), dial); got != "mysql" {
		t.Fatalf("got %q", got)
	}
	if login, password := <-received, <-received; !strings.Contains(login, "capsize-probe") || password != mysqlPacket(3, nil) {
		t.Errorf("the server received %q and %q, want a login and an empty password", login, password)
	}
}

func TestProtocolGivesUpOnASilentPort(t *testing.T) {
	t.Parallel()
	var connections atomic.Int32
	dial := handling(t, func(conn net.Conn) {
		connections.Add(1)
		_, _ = io.Copy(io.Discard, conn)
	})
	if got := Protocol(t.Context(), dial); got != "" || connections.Load() > 2 {
		t.Errorf("got %q after %d connections, want nothing after two", got, connections.Load())
	}
}
