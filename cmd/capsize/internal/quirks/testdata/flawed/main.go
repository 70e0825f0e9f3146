// Command flawed is the server of package flawed.
//
//	flawed FLAW NODE
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/quirks/flawed"
)

func main() {
	ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	m, err := flawed.Process(os.Args[2], ".", flawed.Port, flawed.Primary+flawed.Port, flawed.Flaw(os.Args[1]))
	if err == nil {
		err = flawed.Serve(ctx, m, flawed.Flaw(os.Args[1]))
	}
	if err != nil {
		log.Fatal(err)
	}
}
