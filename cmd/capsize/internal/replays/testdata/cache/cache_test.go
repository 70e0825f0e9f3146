package cache_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/replays/testdata/cache"
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/workloads"
)

// TestPartition fails, because of the bug in package cache. It stores its run in the directory that RUNS names.
func TestPartition(t *testing.T) {
	partition, err := nemesis.Parse(nemesis.All(), "partition:n3")
	if err != nil {
		t.Fatal(err)
	}
	harnesstest.Run(t, harness.Test{
		Target: target{}, Workload: workloads.Register(), Without: []string{"cas"}, Runtime: harness.VirtualRuntime,
		Nodes: 3, Rate: 100, Keys: 1, TimeLimit: 3 * time.Second, Out: os.Getenv("RUNS"),
		Schedule: [][]harness.Strike{{{At: time.Second, For: time.Second, Fault: partition}}},
	})
}

type target struct{}

func (target) Name() string { return "cache" }

func (target) About() harness.About {
	return harness.About{LabelMessages: func() harness.MessageLabeler { return label }}
}

func label(fromDialer bool, data []byte) harness.MessageLabel {
	if fromDialer && bytes.HasPrefix(data, []byte("PUT ")) {
		return harness.MessageLabel{Kind: "forwarded write"}
	}
	return harness.MessageLabel{} // the built-in labels apply
}

func (target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	return virtual.Start(ctx, env, virtual.Spec{Serve: serve, Dial: dial})
}

func serve(ctx context.Context, m *virtual.Machine) error {
	listener, err := m.Listen("tcp", ":8080")
	if err != nil {
		return err
	}
	node := &cache.Node{Name: m.Name(), Transport: &http.Transport{DialContext: m.DialContext}, Log: m.Log(), Verbose: os.Getenv("VERBOSE") != ""}
	server := http.Server{Handler: node}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	return server.Serve(listener)
}

func dial(_ context.Context, n *virtual.Node) (harness.Client, error) {
	return &client{http.Client{Transport: &http.Transport{DialContext: n.DialContext}}}, nil
}

type client struct{ http http.Client }

func (c *client) do(ctx context.Context, method, key, body string) (value string, found bool, err error) {
	request, _ := http.NewRequestWithContext(ctx, method, "http://node:8080/registers/"+key, strings.NewReader(body))
	response, err := c.http.Do(request)
	if err != nil {
		return "", false, err
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(response.Body)
	if response.StatusCode == http.StatusServiceUnavailable {
		err = errors.New(string(text))
	}
	return string(text), response.StatusCode == http.StatusOK, err
}

func (c *client) Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error) {
	text, found, err := c.do(ctx, http.MethodGet, key, "")
	if found && err == nil {
		value, err = strconv.ParseInt(text, 10, 64)
	}
	return value, found, 0, err
}

func (c *client) Write(ctx context.Context, key string, value int64) (revision int64, err error) {
	_, _, err = c.do(ctx, http.MethodPut, key, strconv.FormatInt(value, 10))
	return 0, err
}

func (c *client) CompareAndSet(context.Context, string, int64, int64) (revision int64, err error) {
	return 0, errors.ErrUnsupported
}

func (c *client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}
