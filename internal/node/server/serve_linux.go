package server

import (
	"bufio"
	"bytes"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/disconnect"
	"github.com/capsize-dev/capsize/internal/node/clock"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/resolver"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/survey"
)

// The limits of a request. The longest command fills a disk.
const (
	minToken     = 16
	requestLimit = 5 * time.Second // to arrive
	answerLimit  = 5 * time.Minute
)

// Serve runs the agent until ctx ends, and then heals all faults. It is a local.Service with the flags -listen, -disk and -shared-disk;
// the secret comes in [TokenVariable]. A missing kernel feature is not an error here: [Features] reports it.
func Serve(ctx context.Context, args []string, ready func(address string)) error {
	flags := flag.NewFlagSet(Service, flag.ContinueOnError)
	listen := flags.String("listen", "127.0.0.1:7070", "address to listen on")
	own := flags.String("disk", "", "directory of the disk that simulates power loss")
	shared := flags.String("shared-disk", "", "directory of such a disk that several nodes share")
	if err := flags.Parse(args); err != nil {
		return err
	}
	token := os.Getenv(TokenVariable)
	if len(token) < minToken {
		return fmt.Errorf("the environment variable %s must contain a secret of at least %d bytes", TokenVariable, minToken)
	}
	m := Machine{SharedDisk: *shared}
	if *own != "" {
		var err error
		if m.Disk, err = disk.Dial(*own); err != nil {
			return err
		}
	}
	if *own != "" || *shared != "" {
		if err := disk.AcceptSyncs(ctx, *own, *shared); err != nil {
			return err
		}
	}
	return ServeMachine(ctx, *listen, token, m, ready)
}

// ServeMachine is [Serve] for an agent that also has what the machine has: the programs of its node, or its disk.
func ServeMachine(ctx context.Context, listen, token string, m Machine, ready func(address string)) error {
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		return fmt.Errorf("listen for commands: %w", err)
	}
	a, err := start(listener.Addr().(*net.TCPAddr).Port)
	if err != nil {
		return errors.Join(err, listener.Close())
	}
	defer a.close()
	commands := a.commands()
	moves := &mover{agent: a, updateNames: m.UpdateNames}
	commands[Relocate] = does(func(_ context.Context, view resolver.View) (any, error) { return nil, moves.relocate(view) })
	maps.Copy(commands, new(spool).commands(ctx))
	if m.Launch != nil {
		maps.Copy(commands, newPrograms(m).commands())
	}
	if m.Disk != nil {
		commands[SyncDisk] = does(func(context.Context, struct{}) (any, error) { return nil, m.Disk.Sync() })
		commands[ForgetWrites] = does(func(context.Context, struct{}) (any, error) { return m.Disk.Forget() })
	}
	if d, canHang := m.Disk.(*disk.Disk); canHang {
		commands[SetDiskMode] = does(func(_ context.Context, mode disk.Mode) (any, error) { return d.SetMode(mode) })
		commands[FailDisk] = does(func(_ context.Context, failing disk.Failures) (any, error) { return nil, d.Fail(failing) })
		commands[DiskErrors] = does(func(context.Context, struct{}) (any, error) { return d.Errors() })
		commands[RefusedWrites] = does(func(context.Context, struct{}) (any, error) { return d.RefusedWrites() })
	}
	if m.SharedDisk != "" {
		shared, err := disk.Dial(m.SharedDisk)
		if err != nil {
			return errors.Join(err, listener.Close())
		}
		commands[SyncSharedDisk] = does(func(context.Context, struct{}) (any, error) { return nil, shared.Sync() })
		commands[ForgetSharedWrites] = does(func(context.Context, struct{}) (any, error) { return shared.Forget() })
	}
	ready(listener.Addr().String())
	return serve(ctx, listener, token, commands)
}

// serve answers requests until ctx ends.
func serve(ctx context.Context, listener net.Listener, token string, commands map[string]command) error {
	defer context.AfterFunc(ctx, func() { _ = listener.Close() })()
	var answering sync.WaitGroup
	defer answering.Wait()
	for {
		conn, err := listener.Accept()
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return err
		}
		answering.Go(func() { answer(ctx, conn, token, commands, answerLimit) })
	}
}

// answer answers the request of one connection. The command is told to end after the timeout, or if the client hangs up.
// The client gets a response also after the timeout: that is how commands that wait for an event tell it to ask again.
func answer(ctx context.Context, conn net.Conn, token string, commands map[string]command, timeout time.Duration) {
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	defer func() { _ = conn.Close() }()
	_ = conn.SetReadDeadline(time.Now().Add(requestLimit))
	var said Answer
	r, err := receive(conn, token)
	if err == nil && r.Command == Tunnel {
		_ = conn.SetReadDeadline(time.Time{})
		tunnel(ctx, conn, r.Input)
		return
	}
	do, known := commands[r.Command]
	if err == nil && !known {
		err = fmt.Errorf("unknown command %q", r.Command)
	}
	if err == nil {
		_ = conn.SetReadDeadline(time.Time{})
		go func() {
			_, _ = conn.Read(make([]byte, 1))
			cancel()
		}()
		said.Output, err = do(ctx, r.Input)
	}
	if err != nil {
		said.Error = err.Error()
	}
	_ = conn.SetWriteDeadline(time.Now().Add(answerLimit))
	_ = json.NewEncoder(conn).Encode(said) // this fails only if the client has hung up
}

// receive reads a request. Without the secret it reads no more than the first line.
func receive(conn net.Conn, token string) (r Request, err error) {
	in := bufio.NewReader(io.LimitReader(conn, MaxMessage))
	first, err := in.ReadSlice('\n')
	if err != nil || subtle.ConstantTimeCompare(first[:len(first)-1], []byte(token)) != 1 {
		return r, errors.New(WrongToken)
	}
	if err := json.NewDecoder(in).Decode(&r); err != nil {
		return r, fmt.Errorf("malformed request: %w", err)
	}
	return r, nil
}

// command takes and returns a JSON value.
type command func(ctx context.Context, input json.RawMessage) (json.RawMessage, error)

func (a *agent) commands() map[string]command {
	var clocks clock.Shifter
	var space disks
	return map[string]command{
		Configure:   does(func(_ context.Context, c Config) (any, error) { return nil, a.configure(c) }),
		Apply:       does(func(_ context.Context, s State) (any, error) { return nil, a.apply(s) }),
		Count:       does(func(context.Context, struct{}) (any, error) { return a.counters() }),
		Features:    does(func(context.Context, struct{}) (any, error) { return a.features, nil }),
		Addresses:   does(func(context.Context, struct{}) (any, error) { return addresses() }),
		Probe:       does(func(_ context.Context, nonce uint64) (any, error) { return nil, a.prober.probe(nonce) }),
		Probed:      does(func(_ context.Context, nonce uint64) (any, error) { return a.prober.probed(nonce), nil }),
		Reset:       does(func(_ context.Context, peers []string) (any, error) { return a.reset(peers) }),
		ListSockets: does(func(context.Context, struct{}) (any, error) { return listSockets() }),
		Fence:       does(func(_ context.Context, peers []netip.Addr) (any, error) { return nil, a.fence(peers) }),
		FillDisk:    does(func(ctx context.Context, folder string) (any, error) { return nil, space.fill(ctx, folder) }),
		FreeDisk:    does(func(_ context.Context, folder string) (any, error) { return nil, space.free(folder) }),
		DiskSpace:   does(func(_ context.Context, folder string) (any, error) { return diskSpace(folder) }),

		AwaitFullDisk: does(func(ctx context.Context, dirs []string) (any, error) { return space.awaitFull(ctx, dirs), nil }),

		Disconnect:        does(func(_ context.Context, p disconnect.Plan) (any, error) { return nil, a.disconnect(p) }),
		StopDisconnecting: does(func(context.Context, struct{}) (any, error) { return a.stopDisconnecting() }),

		SurveyFiles: does(func(_ context.Context, r survey.Request) (any, error) { return survey.Take(r.Root, r) }),
		ReadFile:    does(func(_ context.Context, f File) (any, error) { return rootfs.ReadFile(f.Root, f.Path) }),
		EmptySharedMemory: does(func(ctx context.Context, _ struct{}) (any, error) {
			return nil, Erase(ctx, []string{SharedMemory}, nil)
		}),

		ShiftClock:   does(func(_ context.Context, by clock.Shift) (any, error) { return nil, clocks.Shift(by) }),
		WaitsByClock: does(func(context.Context, struct{}) (any, error) { return clock.Waiting(), nil }),
	}
}

// does makes a command of a function with an argument and a result.
func does[In any](do func(context.Context, In) (any, error)) command {
	return func(ctx context.Context, input json.RawMessage) (json.RawMessage, error) {
		var in In
		decoder := json.NewDecoder(bytes.NewReader(input))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&in); err != nil {
			return nil, fmt.Errorf("malformed request: %w", err)
		}
		out, err := do(ctx, in)
		if err != nil {
			return nil, err
		}
		return json.Marshal(out)
	}
}
