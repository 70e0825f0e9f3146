package containers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// knownError is the cause of an error that contains the symptom, and what to do about it. Docker has no error codes, only text.
type knownError struct {
	symptom, why string
	do           remedy.Text
}

// resourceRemedies apply whether Docker or a server reports the symptom.
var resourceRemedies = []knownError{
	{"no space left on device", "Docker's disk is full",
		remedy.Plain("free up space in Docker's data directory (see docker system df), then run again")},
	{"cannot allocate memory", "the host is out of memory", remedy.Textf("close other programs, or lower %s", remedy.Set("nodes"))},
}

// dockerRemedies apply only before the servers run. The same words in a server's log have another cause.
var dockerRemedies = []knownError{
	noFreeSubnet("non-overlapping IPv4 address pool"),
	noFreeSubnet("address pools have been fully subnetted"), // from Docker 27 on
	{"Pool overlaps with other one", "another network uses the same subnet", remedy.Plain("find the conflicting network with docker network ls")},
	{"is already in use by container", "another container has the same name", remedy.Textf("run %s, then run again", cmdline.New("clean"))},
	{"port is already allocated", "another program took the port that Docker had chosen", remedy.Plain("run again")},
	{"operation not permitted", "Docker denied the NET_ADMIN capability, which each node needs in its own network namespace",
		remedy.Plain("use a Docker engine that grants NET_ADMIN; rootless and remote engines may not")},
}

func noFreeSubnet(symptom string) knownError {
	return knownError{symptom, "Docker has no free subnet left for a new network",
		remedy.Textf("remove the networks of killed runs with %s, or look for other unused networks with docker network ls", cmdline.New("clean"))}
}

// remediesFor returns the remedies that can apply to an error of nodes.Start.
func remediesFor(err error) []knownError {
	var fromServer interface{ Log() string }
	if errors.As(err, &fromServer) {
		return resourceRemedies
	}
	return slices.Concat(resourceRemedies, dockerRemedies)
}

// pingLimit is how long an engine that works may take to say so.
const pingLimit = 2 * time.Second

// Explain adds the cause and the remedy to an error of Start, if they are known.
func (d *docker) Explain(ctx context.Context, err error) error {
	if d.conn == nil {
		return err // it says how to reach the engine
	}
	if errors.Is(err, nodes.ErrUnreachable) {
		return advice.Error{Err: err, Why: "Docker publishes the agent's port only on 127.0.0.1 of the Docker host",
			Do: "run capsize on the Docker host, or in a container that mounts the Docker socket"}
	}
	for _, r := range remediesFor(err) {
		if strings.Contains(err.Error(), r.symptom) {
			return advice.Error{Err: err, Why: r.why}.Tryf("%s", r.do)
		}
	}
	if errors.Is(err, context.Canceled) {
		return err
	}
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), pingLimit)
	defer cancel()
	if _, ping := d.conn.docker.Ping(asking, client.PingOptions{}); ping != nil {
		return advice.Error{Err: err, Why: fmt.Sprintf("Docker at %s is no longer responding: %v", d.conn.engine.Host, ping)}.
			Tryf("check whether Docker was restarted, then remove leftover containers with %s", cmdline.New("clean"))
	}
	return err
}
