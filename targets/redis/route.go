package redis

import (
	"context"
	"flag"
	"fmt"
	"net"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/resp"
	"github.com/capsize-dev/capsize/internal/node/router"
)

// Router is the name of [Route] as a service: capsize node redis-router.
const Router = "redis-router"

// Route is a router that asks a sentinel for the primary by itself, as a local.Service. A Spec with Routed does not
// need it.
func Route(ctx context.Context, args []string, ready func(address string)) error {
	flags := flag.NewFlagSet(Router, flag.ContinueOnError)
	listen := flags.String("listen", "0.0.0.0:6380", "address to listen on")
	sentinel := flags.String("sentinel", fmt.Sprint("127.0.0.1:", sentinelPort), "address of the sentinel")
	if err := flags.Parse(args); err != nil {
		return err
	}
	clients, err := net.Listen("tcp", *listen)
	if err != nil {
		return err
	}
	ready(clients.Addr().String())
	r := router.Router{Refuse: func(client net.Conn, why error) {
		_, _ = client.Read(make([]byte, 4096)) // its first command
		_, _ = fmt.Fprintf(client, "-%s no primary can be reached from here: %v\r\n", resp.NoPrimary, why)
	}}
	go func() {
		for harness.Wait(ctx, 100*time.Millisecond) {
			conn, err := driver.DialContext(ctx, "tcp", *sentinel, driver.DialReadTimeout(time.Second))
			if err != nil {
				continue
			}
			if host, port, err := primaryOf(conn); err == nil {
				r.Follow(net.JoinHostPort(host, port))
			}
			_ = conn.Close()
		}
	}()
	return r.Forward(ctx, clients)
}
