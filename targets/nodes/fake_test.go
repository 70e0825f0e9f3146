package nodes_test

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/runtimes/agent"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// fake is a host whose processes are entries in a table. Its agents do nothing but remember the faults.
type fake struct {
	nodes.Host // no test needs the other methods
	t          *testing.T
	fails      bool     // each process ends as soon as it is started
	refuses    string   // the node whose agent refuses all faults
	log        string   // of each process, instead of a panic
	unlistable []string // the nodes whose surveys fail

	mu        sync.Mutex // guards what follows
	processes map[string]nodes.State
	faults    map[string]server.State // by node
	exits     chan nodes.Exit
	closed    bool
}

func newFake(t *testing.T) *fake {
	return &fake{t: t, processes: map[string]nodes.State{}, faults: map[string]server.State{}, exits: make(chan nodes.Exit, 10)}
}

func (f *fake) Open(context.Context, nodes.Job) (map[string]string, error) { return nil, nil }

func (f *fake) MakeNode(_ context.Context, node string) (nodes.Place, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nodes.Place{}, err
	}
	f.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			f.answer(node, conn)
		}
	}()
	return nodes.Place{Agent: agent.Dial(listener.Addr().String(), "secret")}, nil
}

func (f *fake) answer(node string, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	reader := bufio.NewReader(conn)
	_, _ = reader.ReadString('\n') // the secret
	var request server.Request
	if err := json.NewDecoder(reader).Decode(&request); err != nil {
		f.t.Error(err)
	}
	answer := server.Answer{Output: json.RawMessage("null")}
	if request.Command == server.Apply {
		f.mu.Lock()
		defer f.mu.Unlock()
		if node == f.refuses {
			answer.Error = "no"
		} else {
			var faults server.State
			_ = json.Unmarshal(request.Input, &faults)
			f.faults[node] = faults
		}
	}
	_ = json.NewEncoder(conn).Encode(answer)
}

func (f *fake) faultsOf(node string) server.State {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.faults[node]
}

func (f *fake) MakeProcess(_ context.Context, node string, p nodes.Process) (id string, err error) {
	id = node + "/" + p.Name
	f.set(id, nodes.State{})
	return id, nil
}

func (f *fake) Start(_ context.Context, id string) error {
	f.set(id, nodes.State{Running: !f.fails, Started: time.Now(), ExitCode: 4})
	return nil
}

func (f *fake) State(_ context.Context, id string) (nodes.State, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.processes[id], nil
}

func (f *fake) set(id string, to nodes.State) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.processes[id] = to
}

func (f *fake) CopyLog(_ context.Context, to io.Writer, id string, _ time.Time, tail int) error {
	if f.log != "" {
		_, err := io.WriteString(to, nodelog.LastLines(f.log, cmp.Or(tail, len(f.log))))
		return err
	}
	_, err := fmt.Fprintf(to, "panic: %s is \x1b[31mbro\r\x7f\u0085ken\n", id)
	return err
}

func (f *fake) Watch(ctx context.Context, ended func(nodes.Exit)) error {
	for {
		select {
		case e := <-f.exits:
			ended(e)
		case <-ctx.Done():
			return nil
		}
	}
}

func (f *fake) Explain(_ context.Context, err error) error { return fmt.Errorf("explained: %w", err) }

func (f *fake) Close(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	return nil
}

// start starts three nodes on the host, each with one process, the server.
func (f *fake) start(env harness.Env) (*nodes.Cluster, error) {
	env.Nodes = 3
	cluster, err := nodes.Start(f.t.Context(), f, env, nodes.Spec{
		Processes: func(nodes.Member) []nodes.Process { return []nodes.Process{{Name: "server"}} },
		Ready: func(ctx context.Context, n *nodes.Node) error {
			if now, err := n.ProcessState(ctx); err != nil || now.State != harness.Running {
				return fmt.Errorf("%v, %w", now, err)
			}
			return nil
		},
	})
	if err != nil {
		return nil, err
	}
	f.t.Cleanup(func() { _ = cluster.Stop(context.Background()) })
	return cluster.(*nodes.Cluster), nil
}
