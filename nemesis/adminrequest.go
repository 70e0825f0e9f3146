package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// responseTimeout is how long the end of a strike waits for a command that is still running.
const responseTimeout = 2 * time.Second

// adminRequest is one run of an admin command on one node. It runs in the background, because no other fault can be injected or
// healed during an Inject, and the command may be waiting for exactly that.
type adminRequest struct {
	node    harness.Node
	command string

	sent     time.Time
	cancel   context.CancelFunc
	returned chan struct{} // closed when the fields below are set

	took time.Duration
	did  string
	err  error
}

// send starts the command. It outlives ctx, until it returns or is canceled.
func (r *adminRequest) send(ctx context.Context) {
	ctx, r.cancel = context.WithCancel(context.WithoutCancel(ctx))
	r.sent = time.Now()
	r.returned = make(chan struct{})

	go func() {
		defer close(r.returned)
		defer func() {
			r.took = time.Since(r.sent)
			if cause := recover(); cause != nil { // the harness cannot contain a panic in this goroutine
				r.err = fmt.Errorf("panic: %v", cause)
			}
		}()
		r.did, r.err = r.node.(harness.Administrable).Administer(ctx, r.command)
	}()
}

func (r *adminRequest) hasReturned() bool {
	select {
	case <-r.returned:
		return true
	default:
		return false
	}
}

// outcome returns what the server did, as the end of a sentence.
func (r *adminRequest) outcome() string {
	if did := firstLine(r.did); did != "" {
		return ": " + did
	}
	return ""
}

func (r *adminRequest) failure() harness.Evidence {
	return harness.Evidence{Text: fmt.Sprintf("The command %s failed on %s: %s.", r.command, r.node.Name(), firstLine(r.err.Error()))}
}

// firstLine shortens a server's response for use in a sentence.
func firstLine(text string) string {
	const maxRunes = 200
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if runes := []rune(line); len(runes) > maxRunes {
		return string(runes[:maxRunes]) + "…"
	}
	return strings.TrimRight(line, ".:\r ")
}

// precisely formats a duration that may be shorter than a millisecond.
func precisely(d time.Duration) string {
	if d < 10*time.Millisecond {
		return d.Round(10 * time.Microsecond).String()
	}
	return d.Round(time.Millisecond).String()
}

// adminRequests are the requests of one strike.
type adminRequests []*adminRequest

// await returns when all requests have, or when ctx ends.
func (all adminRequests) await(ctx context.Context) {
	for _, r := range all {
		select {
		case <-r.returned:
		case <-ctx.Done():
		}
	}
}

// String returns "compact on n1 and n2".
func (all adminRequests) String() string {
	var commands []string
	nodesOf := map[string][]string{}
	for _, r := range all {
		if nodesOf[r.command] == nil {
			commands = append(commands, r.command)
		}
		nodesOf[r.command] = append(nodesOf[r.command], r.node.Name())
	}

	parts := make([]string, len(commands))
	for i, command := range commands {
		parts[i] = command + " on " + prose.And(nodesOf[command])
	}
	return strings.Join(parts, ", ")
}

func (all adminRequests) of(n harness.Node) *adminRequest {
	return all[slices.IndexFunc(all, func(r *adminRequest) bool { return r.node.Name() == n.Name() })]
}

// discard reports whether a command may make a server discard old records.
func (all adminRequests) discard() bool {
	return slices.ContainsFunc(all, func(r *adminRequest) bool { return r.node.(harness.Administrable).Discards(r.command) })
}

// abandon cancels the commands that are still running.
func (all adminRequests) abandon() {
	for _, r := range all {
		if r.cancel != nil {
			r.cancel()
		}
	}
}

// evidence waits briefly for the responses, and describes each. The strike took effect if it did on any node: of several
// concurrent compactions, for example, only the first succeeds.
func (all adminRequests) evidence(ctx context.Context, describe func(*adminRequest) harness.Evidence) harness.Evidence {
	ctx, cancel := context.WithTimeout(ctx, responseTimeout)
	defer cancel()

	var combined harness.Evidence
	var sentences []string
	for _, r := range all {
		select {
		case <-r.returned:
		case <-ctx.Done():
		}
		one := describe(r)
		combined.TookEffect = combined.TookEffect || one.TookEffect
		sentences = append(sentences, one.Text)
	}
	combined.Text = strings.Join(sentences, " ")
	return combined
}
