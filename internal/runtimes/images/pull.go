package images

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// pullLimit is how long a pull may take in total.
const pullLimit = 20 * time.Minute

func pull(ctx context.Context, e *engine.Engine, name string, progress func(string)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, pullLimit, fmt.Errorf("the pull timed out after %s", prose.HowLong(pullLimit)))
	defer cancel()
	tell(progress, "pulling %s", name)
	auth, notRead := login(name)
	stream, err := e.ImagePull(ctx, name, client.ImagePullOptions{RegistryAuth: auth})
	if err != nil {
		if cause := context.Cause(ctx); cause != nil {
			return cause
		}
		return errors.Join(err, notRead)
	}
	layers := layers{done: make(map[string]bool)}
	return read(ctx, stream, func(m jsonstream.Message) {
		if text := layers.heard(m); text != "" {
			tell(progress, "pulling %s (%s)", name, text)
		}
	})
}

// layers counts the layers of an image during a pull.
type layers struct {
	done  map[string]bool // by id: whether the layer is complete
	there int
}

// heard handles a message. It returns the new progress, or "" if there is none.
func (l *layers) heard(m jsonstream.Message) string {
	before, all := l.there, len(l.done)
	switch m.Status {
	case "Pulling fs layer", "Waiting", "Downloading", "Extracting":
		l.done[m.ID] = l.done[m.ID] || false
	case "Pull complete", "Already exists":
		if !l.done[m.ID] {
			l.done[m.ID] = true
			l.there++
		}
	}
	if l.there == before && len(l.done) == all {
		return ""
	}
	return fmt.Sprintf("%d of %d layers", l.there, len(l.done))
}
