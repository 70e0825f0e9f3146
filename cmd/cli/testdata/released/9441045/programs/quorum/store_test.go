package quorum_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/harnesstest"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/targets/virtual"
	"github.com/capsize-dev/capsize/targets/virtual/quorum"
	"github.com/capsize-dev/capsize/workloads"
)

// target runs the store on simulated machines.
type target struct{ writeBack bool }

func (target) Name() string { return "quorum" }

func (t target) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	return virtual.Start(ctx, env, virtual.Spec{Serve: t.serve, Dial: dial})
}

func (t target) serve(ctx context.Context, m *virtual.Machine) error {
	listener, err := m.Listen("tcp", ":80")
	if err != nil {
		return err
	}
	store := &quorum.Store{Nodes: append(m.Peers(), m.Name()), WriteBack: t.writeBack}
	store.Client.Transport = &http.Transport{DialContext: m.DialContext}
	disk, err := m.Disk().Open("sets")
	if err := errors.Join(err, store.Open(disk)); err != nil {
		return err
	}
	server := http.Server{Handler: store}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	return server.Serve(listener)
}

func dial(_ context.Context, n *virtual.Node) (harness.Client, error) {
	transport := &http.Transport{DialContext: n.DialContext}
	return &client{url: "http://" + n.Name() + "/sets/", http: http.Client{Transport: transport}}, nil
}

// client has the calls of the workload set.
type client struct {
	url  string
	http http.Client
}

func (c *client) AddMember(ctx context.Context, key string, element int64) (int64, error) {
	_, err := quorum.Ask(ctx, &c.http, http.MethodPost, c.url+key, []int64{element})
	return 0, err
}

func (c *client) Members(ctx context.Context, key string) ([]int64, int64, error) {
	set, err := quorum.Ask(ctx, &c.http, http.MethodGet, c.url+key, nil)
	return set, 0, err
}

func (c *client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}

// cuts is a run with a node that the others refuse for a while.
func cuts(t target) harness.Test {
	return harness.Test{
		Target: t, Workload: workloads.Set(), Nodes: 3, Rate: 200, Keys: 1, TimeLimit: 2 * time.Second,
		OpTimeout: 200 * time.Millisecond,
		Nemesis:   []harness.Nemesis{nemesis.Every(time.Second, nemesis.Refuse(nemesis.One))},
	}
}

func TestStore(t *testing.T) {
	harnesstest.RunSeeds(t, 20, harness.Test{Target: target{writeBack: true}, Workload: workloads.Set()})
}

func TestReadsWithoutWriteBackGoBackInTime(t *testing.T) {
	r := harnesstest.Search(t, 1000, cuts(target{}))
	if r.Verdict != harness.Invalid || len(r.Findings[0].Ops) > 5 {
		t.Errorf("%s (%s): %+v", r.Verdict, r.Reason, r.Findings)
	}
	t.Logf("seed %d: %s", r.Seed, r.Findings[0].Explanation)
}
