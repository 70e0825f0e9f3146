package investigate

import (
	"context"
	"errors"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
)

// Subject is the test that has created a run.
type Subject struct {
	Test  harness.Test
	Child virtualtime.Child
	// Progress is told what is being done, one call at a time.
	Progress func(string)
	// Answer, unless it is nil, is told each part of an explanation as soon as that is known.
	Answer func(Answer)
}

// Answer is an explanation as far as it has got.
type Answer struct {
	About       why.Topic // the part that is new
	Explanation why.Explanation
}

// Request says what to do with a stored run. Exactly one of its pointers is set.
type Request struct {
	Dir string // of the run
	// Search is the command that finds a failing run of the current build.
	Search string
	// Violation is the name of the violation to investigate. If it is "", that is the one in the headline.
	Violation string
	// StoredEnv has the environment variables of the run, and Env has additional ones. Only a Go test uses them; a plan has its own.
	StoredEnv, Env []string
	Jobs           int // how many replays run at once; 0 means one for each processor

	Why     *WhyOptions
	Debug   *DebugOptions
	Futures *FuturesOptions
	Repeat  *RepeatOptions
	Files   *FilesOptions
}

// WhyOptions configure an explanation.
type WhyOptions struct {
	Futures int           // the most futures for one experiment; 0 only records the messages
	Budget  time.Duration // after which the explanation is saved as far as it has got
}

// The default of [WhyOptions].Futures, and the fewest futures that can show that something is needed.
const (
	DefaultFutures = 10
	MinFutures     = 4
)

// Response has the result of a request, in the field that corresponds to the request's options.
type Response struct {
	Why     *why.Explanation
	Debug   *DebugResult
	Futures *FuturesResult
	Repeat  *RepeatResult
	Files   *diskcopy.Cluster
}

// Serve carries out a request.
func Serve(ctx context.Context, subject Subject, request Request) (response Response, err error) {
	s, err := open(subject, request)
	if err != nil {
		return response, err
	}
	defer s.close()

	switch {
	case request.Why != nil:
		response.Why, err = s.why(ctx, *request.Why)
	case request.Debug != nil:
		response.Debug, err = s.debug(ctx, *request.Debug)
	case request.Futures != nil:
		response.Futures, err = s.futures(ctx, *request.Futures)
	case request.Repeat != nil:
		response.Repeat, err = s.repeat(ctx, *request.Repeat)
	case request.Files != nil:
		response.Files, err = s.files(ctx, *request.Files)
	default:
		err = errors.New("the request comes from another version of capsize")
	}
	return response, err
}
