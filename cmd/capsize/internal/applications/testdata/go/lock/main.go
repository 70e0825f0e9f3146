// Lock adds an item to a cart by reading the cart and writing it back, under a Redis lock that expires after 8 s.
// The bug: a replica that was paused for longer overwrites what the other one has added.
package main

import (
	"context"
	"net/http"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"example.com/applications/service"
)

func main() {
	db := service.Connect("db", `CREATE TABLE IF NOT EXISTS carts (id text PRIMARY KEY, items bigint[])`)
	locks := redsync.New(goredis.NewPool(redis.NewClient(&redis.Options{Addr: "redis:6379"})))
	load := func(ctx context.Context, cart string) (items []int64, err error) {
		err = db.QueryRow(ctx, `SELECT coalesce((SELECT items FROM carts WHERE id = $1), '{}')`, cart).Scan(&items)
		return items, err
	}
	save := `INSERT INTO carts VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET items = $2`
	if service.Fixed {
		save += ` WHERE carts.items <@ $2`
	}

	service.Route("POST /carts/{id}", func(r *http.Request) (int, any, error) {
		var addition struct{ Item int64 }
		if !service.Decode(r, &addition) {
			return service.Refuse(400, "invalid item")
		}
		cart := r.PathValue("id")
		mutex := locks.NewMutex(cart)
		if err := mutex.LockContext(r.Context()); err != nil {
			return 0, nil, err
		}
		defer mutex.Unlock()

		ctx := context.WithoutCancel(r.Context())
		items, err := load(ctx, cart)
		if err != nil {
			return 0, nil, err
		}
		time.Sleep(50 * time.Millisecond) // stands for computing the price
		result, err := db.Exec(ctx, save, cart, append(items, addition.Item))
		if err == nil && result.RowsAffected() == 0 {
			return service.Refuse(409, "the cart has changed")
		}
		return 200, service.Object{}, err
	})
	service.Route("GET /carts/{id}", func(r *http.Request) (int, any, error) {
		items, err := load(r.Context(), r.PathValue("id"))
		return 200, service.Object{"items": items}, err
	})
	service.Serve()
}
