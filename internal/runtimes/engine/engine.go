package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/versions"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Engine is an open connection to a Docker engine, with the engine's description. It may be used concurrently.
type Engine struct {
	*client.Client
	Host          string // in the form of DOCKER_HOST: unix:///var/run/docker.sock
	Version       string // of the engine: 20.10.24
	API           string // negotiated API version: 1.41
	OS, Arch      string // in Go's notation: linux, amd64
	Memory        int64  // total memory of the host
	CPUs          int
	KernelVersion string
	CgroupVersion string // "1" or "2"
	StorageDriver string
	LimitsCPU     bool // it can limit the CPU time of a container; rootless Docker often cannot
	LimitsMemory  bool // the same for memory
	Freezes       bool // it can pause a container; rootless Docker needs cgroup v2 for that
	// Container is the id of the container in which this process runs, if it is one of this engine and has a network of
	// its own. Published ports cannot be reached from there, but containers in the same network can.
	Container string
}

// How long an engine may take to answer.
const (
	pingLimit  = 5 * time.Second
	askLimit   = 30 * time.Second // for its description; a busy engine is slow to count its containers and images
	oldestKind = "Docker 19.03"   // the first release that speaks client.MinAPIVersion
)

// Open connects to the engine. If ctx has not ended, its error is an *[Unreachable].
func Open(ctx context.Context) (*Engine, error) {
	home, _ := os.UserHomeDir() // without a home directory there are fewer places to try
	o := opener{getenv: os.Getenv, home: home, goos: runtime.GOOS, system: "/var/run/docker.sock",
		mounts: "/proc/self/mountinfo", limit: pingLimit}
	return o.open(ctx)
}

// opener holds the environment of Open, which tests replace.
type opener struct {
	getenv func(string) string
	home   string
	goos   string
	system string // the socket of the system-wide engine
	mounts string // the table of mounts
	limit  time.Duration
}

func (o opener) open(ctx context.Context) (*Engine, error) {
	places, tried := o.places()
	seen := make(map[string]bool)
	for _, p := range places {
		if seen[p.host] {
			continue
		}
		seen[p.host] = true
		engine, try := o.connect(ctx, p)
		if engine != nil {
			return engine, nil
		}
		if err := ctx.Err(); err != nil {
			return nil, fmt.Errorf("cannot connect to Docker: %w", err)
		}
		tried = append(tried, try)
	}
	return nil, &Unreachable{Tried: tried}
}

func (o opener) connect(ctx context.Context, p place) (*Engine, Try) {
	try := Try{Where: p.name, What: "", Kind: Absent}
	if try.Kind, try.What = p.reach(ctx, o.limit); try.Kind != fine {
		return nil, try
	}
	docker, err := client.New(client.WithTLSClientConfigFromEnv(), client.WithHost(p.host), client.WithUserAgent("capsize"))
	if err != nil {
		try.Kind, try.What = Other, err.Error()
		return nil, try
	}
	engine := &Engine{Client: docker, Host: p.host}
	if try.Kind, try.What = engine.ask(ctx, o.limit, o.mounts); try.Kind != fine {
		_ = docker.Close() // the engine cannot be used
		return nil, try
	}
	return engine, try
}

// ask reads the description of the engine, or returns why it cannot be used.
func (e *Engine) ask(ctx context.Context, limit time.Duration, mounts string) (Kind, string) {
	pinging, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ping, err := e.Ping(pinging, client.PingOptions{NegotiateAPIVersion: true})
	if ping.APIVersion != "" && versions.LessThan(ping.APIVersion, client.MinAPIVersion) {
		return TooOld, fmt.Sprintf("has API version %s; capsize requires version %s (%s) or later", ping.APIVersion,
			client.MinAPIVersion, oldestKind)
	}
	if err != nil {
		return outcome(err, limit)
	}
	asking, cancel := context.WithTimeout(ctx, max(limit, min(askLimit, 6*limit)))
	defer cancel()
	version, err := e.ServerVersion(asking, client.ServerVersionOptions{})
	if err != nil || version.Version == "" {
		return strange(err, limit)
	}
	info, err := e.Info(asking, client.InfoOptions{})
	if err != nil {
		return strange(err, limit)
	}
	if version.Os != "linux" {
		return Other, fmt.Sprintf("runs %s containers; switch it to Linux containers", version.Os)
	}
	e.Version, e.API, e.OS, e.Arch = version.Version, e.ClientVersion(), version.Os, version.Arch
	e.Memory, e.CPUs, e.KernelVersion = info.Info.MemTotal, info.Info.NCPU, info.Info.KernelVersion
	e.CgroupVersion, e.StorageDriver = info.Info.CgroupVersion, info.Info.Driver
	e.LimitsCPU, e.LimitsMemory = info.Info.CPUCfsQuota, info.Info.MemoryLimit
	e.Freezes = info.Info.CgroupDriver != "none"
	e.Container = e.inside(asking, mounts)
	return fine, ""
}

// strange returns the result for a place that answers pings, but no other request like a Docker engine.
func strange(err error, limit time.Duration) (Kind, string) {
	if err == nil {
		err = errors.New("no version reported")
	}
	if kind, what := outcome(err, limit); kind != Other {
		return kind, what
	}
	return Other, "responds, but is not a Docker engine: " + firstLine(err)
}

// outcome returns the result for a request that failed.
func outcome(err error, limit time.Duration) (Kind, string) {
	if errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err) {
		return Hung, fmt.Sprintf("accepts connections, but did not respond within %s", prose.HowLong(limit))
	}
	return Other, firstLine(err)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(strings.TrimSpace(err.Error()), "\n")
	return line
}
