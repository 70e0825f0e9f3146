package runner

import (
	"context"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/series/pool"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Display shows the user what a runner is doing.
type Display interface {
	// FollowBuild shows the build of a test's servers until stop is called. It may set test.Watch.
	FollowBuild(test *harness.Test) (stop func())
	// FollowRun shows a run until stop is called. It may set test.Watch and test.Log, and the run uses the returned context.
	FollowRun(ctx context.Context, test *harness.Test) (_ context.Context, stop func())
	// FollowBatch shows a batch until its display is stopped.
	FollowBatch(ctx context.Context, o BatchOptions) BatchDisplay
	// Log returns the writer for messages and for the output of a build script. It is another writer during a batch.
	Log() io.Writer
	// Render words a text for the user.
	Render(text remedy.Text) string
	// Note tells the user about something that they may not expect.
	Note(text string)
	// Summarize shows what was found out about a subject, from lines of the form "topic: text".
	Summarize(subject string, lines []string)
	// Warn reports that a file beside the results could not be written. It ignores nil.
	Warn(err error)
}

// BatchDisplay shows how far a batch is.
type BatchDisplay interface {
	// Building says what the build of a server is doing, or "" once it has ended. Any goroutine may call it.
	Building(detail string)
	// Waiting is called at least once per second.
	Waiting()
	// Interrupted is called once if the batch is interrupted.
	Interrupted()
	// Ended is called with the result of each run.
	Ended(result pool.Result)
	Stop()
}

// Progress is the state of something that may take long: a run, a check, or many runs.
type Progress struct {
	Done, Found, Left string   // each may be ""
	Share             float64  // of the work that is done; 0 if that is not known
	Activities        []string // what each run in progress is doing, also without a terminal
	Earlier           []string // lines above it, for a terminal
	Details           []string // further lines for a terminal
}

func (p Progress) String() string {
	return strings.Join(slices.DeleteFunc([]string{p.Done, p.Found, p.Left}, func(s string) bool { return s == "" }), " · ")
}

// TimeLeft formats a duration for [Progress].Left.
func TimeLeft(left time.Duration) string {
	return prose.HowLong(max(left, 0).Round(time.Second)) + " left"
}
