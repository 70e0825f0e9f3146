//go:build linux && (amd64 || arm64)

package lockstep

import (
	"context"
	"errors"
	"net"
	"syscall"

	"github.com/capsize-dev/capsize/internal/node/router"
	"github.com/capsize-dev/capsize/internal/simulation/simnet"
)

// routerInstance is a node's router. It is capsize's own code, so it runs as goroutines of the coordinator.
type routerInstance struct {
	process *process
	stop    func()
}

func startRouter(p *process) (instance, error) {
	m := p.machine
	clients, err := m.network.Listen(router.Port)
	if err != nil {
		return nil, err
	}
	control, err := m.network.Listen(router.ControlPort)
	if err != nil {
		return nil, errors.Join(err, clients.Close())
	}

	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		to, err := m.host.resolve(address)
		if err != nil {
			return nil, err
		}
		conn, err := m.network.Dial(ctx, to.Host, to.Port, 0, simnet.GoTimeouts)
		if err != nil {
			return nil, err
		}
		return conn, nil
	}

	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		r := router.Router{Dial: dial, Log: p.log}
		_ = r.Run(ctx, clients, control, p.spec.Command[serviceArgs:]) // it fails only when it is stopped
	}()

	return &routerInstance{process: p, stop: func() {
		cancel()
		_ = clients.Close() // at once, so that a restart finds the ports free
		_ = control.Close()
	}}, nil
}

func (r *routerInstance) kill() { r.stop() }

func (r *routerInstance) signal(syscall.Signal) {
	r.stop()
	r.process.exit(0)
}

// setPaused does nothing. A client uses the router only after the server beside it has responded.
func (r *routerInstance) setPaused(bool) {}

func (r *routerInstance) flushLog() {}
