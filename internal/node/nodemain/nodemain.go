// Package nodemain is the body of cmd/capsize-node. The runtimes import it too, so that any executable that contains them can act as
// the node program.
package nodemain

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/capsize-dev/capsize/internal/node/bridge"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/router"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/node/spawner"
)

// SelfPath is the path by which a process on Linux opens or starts its own executable, even if that has been replaced or is hidden.
const SelfPath = "/proc/self/exe"

// ContainerPath is a link to the executable in each image that capsize creates. Under its other name, the executable runs the services
// given to local.Main, whose names may be the same as those of the node program.
const ContainerPath = "/" + hub.Program

// The name under which an executable is started makes it the node program, so its main function need not cooperate.
func init() {
	if len(os.Args) > 2 && os.Args[1] == "node" && slices.Contains([]string{hub.Program, SelfPath, ContainerPath}, os.Args[0]) {
		go Main() // initialization is locked to the main thread, which would slow down a service
		select {}
	}
}

// Main runs the service that the command line names, and exits.
func Main() {
	services := server.Services()
	services[router.Service] = router.Serve
	services[spawner.Service] = spawner.Serve
	services[bridge.Service] = bridge.Serve
	maps.Copy(services, hub.Services())
	if len(os.Args) < 3 || os.Args[1] != "node" || services[os.Args[2]] == nil {
		fail("usage: capsize node SERVICE [ARGUMENT...]")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	if err := services[os.Args[2]](ctx, os.Args[3:], func(string) {}); err != nil {
		fail(fmt.Sprintf("node %s: %v", os.Args[2], err))
	}
	stop()
	os.Exit(0)
}

// fail ends the program with the exit code of "capsize node".
func fail(why string) {
	fmt.Fprintln(os.Stderr, why)
	os.Exit(4)
}
