package containers

import (
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/log"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
)

// connection is a connection to the engine, and testcontainers on top of it.
type connection struct {
	engine   *engine.Engine
	docker   *client.Client
	provider *testcontainers.DockerProvider
}

// connect connects to the engine and hands testcontainers the same connection. By itself testcontainers would search
// in other places and silently fall back to another engine.
func connect(ctx context.Context) (*connection, error) {
	e, err := engine.Open(ctx)
	if err != nil {
		return nil, err
	}
	r := &connection{engine: e, docker: e.Client}
	if r.provider, err = newProvider(e); err != nil {
		return nil, fmt.Errorf("cannot set up testcontainers on %s: %w", e.Host, err)
	}
	r.provider.SetClient(borrowedClient{r.docker})
	return r, nil
}

// borrowedClient keeps testcontainers from closing the client's idle connections, which it does after each of its calls. net/http
// marks a connection as idle before it delivers a response without a body. Closing it at that moment would fail a concurrent request,
// such as the start of another node, although the engine has executed it.
type borrowedClient struct{ client.APIClient }

// Close does nothing. The [connection] owns the client.
func (borrowedClient) Close() error { return nil }

var providers sync.Mutex

// newProvider creates testcontainers' provider, whose settings can only come from the environment. Its own reaper
// (Ryuk) is switched off, because it needs an image from a registry; our reaper and "capsize clean" do its work.
func newProvider(e *engine.Engine) (*testcontainers.DockerProvider, error) {
	providers.Lock()
	defer providers.Unlock()
	for name, value := range map[string]string{"DOCKER_HOST": e.Host, "TESTCONTAINERS_RYUK_DISABLED": "true"} {
		if before, set := os.LookupEnv(name); set {
			defer func() { _ = os.Setenv(name, before) }()
		} else {
			defer func() { _ = os.Unsetenv(name) }()
		}
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
	}
	quiet := discardLogger{}
	log.SetDefault(quiet)
	return testcontainers.NewDockerProvider(testcontainers.WithLogger(quiet))
}

// discardLogger discards testcontainers' log. Problems are reported by its errors.
type discardLogger struct{}

// Printf does nothing.
func (discardLogger) Printf(string, ...any) {}

func (r *connection) close() { _ = r.docker.Close() }
