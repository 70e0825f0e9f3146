// Command capsize-node is the helper program that runs on every native or container node. Like "capsize node", it runs one of a
// few services, but it is much smaller because it imports little of capsize. Package targets/internal/nodeprogram embeds the
// compiled program.
package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"syscall"

	"github.com/capsize-dev/capsize/internal/bridge"
	"github.com/capsize-dev/capsize/targets/containers/agent/server"
	"github.com/capsize-dev/capsize/targets/native/hub"
	"github.com/capsize-dev/capsize/targets/nodes/router"
	"github.com/capsize-dev/capsize/targets/program/spawner"
)

func main() {
	services := server.Services()
	services[router.Service] = router.Serve
	services[spawner.Service] = spawner.Serve
	services[bridge.Service] = bridge.Serve
	maps.Copy(services, hub.Services())
	if len(os.Args) < 3 || os.Args[1] != "node" || services[os.Args[2]] == nil {
		fail("usage: capsize node SERVICE [ARGUMENT...]")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := services[os.Args[2]](ctx, os.Args[3:], func(string) {}); err != nil {
		fail(fmt.Sprintf("node %s: %v", os.Args[2], err))
	}
}

// fail ends the program with the exit code of "capsize node".
func fail(why string) {
	fmt.Fprintln(os.Stderr, why)
	os.Exit(4)
}
