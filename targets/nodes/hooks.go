package nodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
)

// runHooks runs the hooks of one key of a Compose file, until one fails. Their output goes to KEY.log in the node's directory. Outside
// containers, a hook's working directory needs /bin/sh. A native hook has its own pid namespace, so it cannot signal the server, and its
// background processes end with it.
func (l *lifecycle) runHooks(ctx context.Context, key string, hooks []project.Hook) error {
	n := l.node
	for _, hook := range hooks {
		output, code, err := l.runHook(ctx, hook)
		if failed := l.appendToLog(key, output); failed != nil {
			n.cluster.env.Log.Warn("cannot save the output of a hook", "node", n.name, "error", failed)
		}
		if err != nil && ctx.Err() != nil {
			err = errors.New("it did not finish in time")
		}
		if err != nil || code != 0 {
			return fmt.Errorf("a %s hook of %s has failed: %w", key, n.name, n.commandError(err, code, output))
		}
	}
	return nil
}

func (l *lifecycle) runHook(ctx context.Context, hook project.Hook) (output string, code int, err error) {
	n := l.node
	if host, inContainer := n.cluster.host.(executor); inContainer {
		return host.RunHook(ctx, n.made()[0].id, hook)
	}

	p := n.inServersImage(Process{Command: hook.Command})
	n.mu.Lock()
	p.Env = maps.Collect(maps.All(n.server.Env))
	n.mu.Unlock()
	maps.Copy(p.Env, hook.Env)
	if hook.WorkingDir != "" {
		p.Command = slices.Concat([]string{"/bin/sh", "-c", `cd "$0" && exec "$@"`, hook.WorkingDir}, p.Command)
	}
	return n.runAsGiven(ctx, p)
}

// appendToLog adds a text to a log beside those of the node's processes.
func (l *lifecycle) appendToLog(name, text string) error {
	n := l.node
	if n.cluster.env.NodeDir == nil || text == "" {
		return nil
	}
	dir, err := n.cluster.env.NodeDir(n.name)
	if err != nil {
		return err
	}
	log := nodelog.Transcript{Text: []byte(n.cluster.redact(text)), Arrivals: []nodelog.Arrival{{UnixMicro: time.Now().UnixMicro()}}}
	return appendTranscript(filepath.Join(dir, name+".log"), log)
}
