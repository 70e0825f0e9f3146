package virtualtime

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime/pprof"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// nodeLabel is the profiler label of the goroutines of a simulated node. A goroutine gets it from the one that starts it, and
// the stack of a panic shows it.
const nodeLabel = "capsize-node"

// RunNode calls the program of a simulated node. In a process that [Run] started, a panic of a goroutine of the program counts
// as a crash of the node. Functions of time.AfterFunc have no node.
func RunNode(name string, program func()) {
	if !IsChild() {
		program()
		return
	}
	pprof.Do(context.Background(), pprof.Labels(nodeLabel, name), func(context.Context) { program() })
}

// crash is the error of a child that ended because a node panicked.
type crash struct{ node, output string }

func (c *crash) Error() string {
	return fmt.Sprintf("%s crashed the simulation process: %s", c.node, harness.Excerpt(c.output))
}

// panicking matches a panic, or an error of the runtime, up to the label of its goroutine. Go quotes only the values that need it.
var panicking = regexp.MustCompile(`(?m)^(?:panic|fatal error): (?:.*\n)*?goroutine .*?(?:"` + nodeLabel + `": "?([^",}]+)|\n)`)

// crashOf returns the crash that the output of a child shows, or nil.
func crashOf(output string) error {
	if match := panicking.FindStringSubmatch(output); match != nil && match[1] != "" {
		return &crash{match[1], output}
	}
	return nil
}

// recordCrash adds the event to a run that the crash has ended, at the last moment that was recorded. It returns any other failure,
// and also a crash before the load, because that run has no history.
func recordCrash(folder store.Folder, run *harness.Recorded, failure error, secrets *secret.Redactor) error {
	var c *crash
	if !errors.As(failure, &c) {
		return failure
	}
	e := harness.Event{At: run.History.Duration(), Kind: harness.NodeCrashed, Node: c.node, Text: "a goroutine panicked",
		Log: harness.Excerpt(secrets.Redact(c.output))}
	for _, earlier := range run.Events {
		e.At = max(e.At, earlier.At)
	}
	run.Events = append(run.Events, e)
	err := appendEvent(folder, e)
	if run.Info.Origin.IsZero() {
		return errors.Join(failure, err)
	}
	return err
}

func appendEvent(folder store.Folder, e harness.Event) error {
	line, err := json.Marshal(e)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(folder.Path(store.EventsFile), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(append(line, '\n'))
	return errors.Join(err, file.Close())
}
