// Failover counts visits in a Redis primary that Sentinel can replace.
// The bug: it asks for the primary's address only when it starts.
package main

import (
	"context"
	"net"
	"net/http"
	"time"

	"github.com/redis/go-redis/v9"

	"example.com/applications/service"
)

const group, sentinel = "visits", "sentinel:26379"

func main() {
	store := connect()
	service.Route("POST /visits", func(r *http.Request) (int, any, error) {
		count, err := store.Incr(r.Context(), "visits").Result()
		return 200, service.Object{"count": count}, err
	})
	service.Serve()
}

func connect() *redis.Client {
	if service.Fixed {
		return redis.NewFailoverClient(&redis.FailoverOptions{MasterName: group, SentinelAddrs: []string{sentinel}})
	}
	monitor := redis.NewSentinelClient(&redis.Options{Addr: sentinel})
	for {
		if address, err := monitor.GetMasterAddrByName(context.Background(), group).Result(); err == nil {
			return redis.NewClient(&redis.Options{Addr: net.JoinHostPort(address[0], address[1])})
		}
		time.Sleep(300 * time.Millisecond)
	}
}
