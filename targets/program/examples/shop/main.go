// Command shop is a small HTTP service that stores orders in PostgreSQL. It is the example for a built-in target as a role; plan.yaml tests
// whether it loses orders when Patroni fails over.
//
// It takes the database from DATABASE_URL, and has no planted bug. Whether orders are lost depends on the database's replication.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

const (
	queryTimeout  = 5 * time.Second
	retryInterval = 200 * time.Millisecond
	maxIdle       = 8
)

var idle = make(chan *pgx.Conn, maxIdle)

func main() {
	createTable()

	http.HandleFunc("POST /sets/{customer}", addOrder)
	http.HandleFunc("GET /sets/{customer}", listOrders)
	server := http.Server{Addr: ":8080", ReadHeaderTimeout: time.Minute}
	fmt.Fprintln(os.Stderr, server.ListenAndServe())
	os.Exit(2)
}

// createTable retries, because the database may be failing over, or another instance may be creating the table too.
func createTable() {
	for {
		_, err := query(context.Background(), "CREATE TABLE IF NOT EXISTS orders (customer text, id bigint, PRIMARY KEY (customer, id))")
		if err == nil {
			return
		}
		fmt.Fprintln(os.Stderr, "cannot create the table:", err)
		time.Sleep(retryInterval)
	}
}

func addOrder(w http.ResponseWriter, r *http.Request) {
	var order int64
	if err := json.NewDecoder(r.Body).Decode(&order); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if _, err := query(r.Context(), "INSERT INTO orders VALUES ($1, $2) ON CONFLICT DO NOTHING", r.PathValue("customer"), order); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

func listOrders(w http.ResponseWriter, r *http.Request) {
	orders, err := query(r.Context(), "SELECT id FROM orders WHERE customer = $1", r.PathValue("customer"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	_ = json.NewEncoder(w).Encode(orders) // the client may be gone
}

// query runs a statement, and returns the numbers that it selects.
func query(ctx context.Context, statement string, args ...any) ([]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn, err := connect(ctx)
	if err != nil {
		return nil, err
	}

	rows, _ := conn.Query(ctx, statement, args...) // CollectRows returns the error
	numbers, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		_ = conn.Close(ctx) // its node may no longer be the primary
		return nil, err
	}

	select {
	case idle <- conn:
	default:
		_ = conn.Close(ctx)
	}
	return numbers, nil
}

// connect returns an idle connection, or else a new one to the current primary.
func connect(ctx context.Context) (*pgx.Conn, error) {
	select {
	case conn := <-idle:
		return conn, nil
	default:
		return pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	}
}
