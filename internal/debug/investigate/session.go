package investigate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/consistency"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/replay"
	"github.com/capsize-dev/capsize/internal/debug/messages"
	"github.com/capsize-dev/capsize/internal/debug/why"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/simulation/depends"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// session is the investigation of one stored run.
type session struct {
	Subject
	request Request
	folder  store.Folder     // of the stored run
	stored  harness.Recorded // as it was judged

	work       string // a temporary directory for the replays
	replayer   *virtualtime.Replayer
	baseline   store.Folder // of the unchanged replay
	replayed   harness.Recorded
	record     *os.File   // of its messages
	difference Difference // between the stored run and the unchanged replay
}

// open reads the stored run. The caller must close the session.
func open(subject Subject, request Request) (*session, error) {
	s := &session{Subject: subject, request: request, folder: store.Folder{Dir: request.Dir}}
	var err error
	if s.stored, err = harness.Open(s.folder.Dir); err != nil {
		return nil, advice.Refuse("%v", err)
	}
	if err := checkFaults(s.stored); err != nil {
		return nil, err
	}
	if s.work, err = subprocess.TempDir("capsize-replays-"); err != nil {
		return nil, fmt.Errorf("cannot create a temporary directory for the replays: %w", err)
	}
	return s, nil
}

// checkFaults returns an error unless an order can name every fault of a run.
func checkFaults(rec harness.Recorded) error {
	for _, strike := range rec.History.Strikes {
		if strike.ID < 0 || strike.ID >= replay.MaxFaults {
			return advice.Refuse("cannot replay a run with the fault number %d: at most %d faults are supported", strike.ID, replay.MaxFaults).
				Tryf("use a shorter %s, or %s", remedy.Set("time-limit"), cmdline.New("shrink"))
		}
	}
	return nil
}

func (s *session) close() {
	if s.record != nil {
		_ = s.record.Close()
	}
	_ = os.RemoveAll(s.work)
}

func (s *session) newFolder() (store.Folder, error) {
	dir, err := os.MkdirTemp(s.work, "")
	return store.Folder{Dir: dir}, err
}

// replayUnchanged replays the run while recording its messages, and compares the two histories.
func (s *session) replayUnchanged(ctx context.Context) (err error) {
	s.Progress("replaying the run")
	if s.baseline, err = s.newFolder(); err != nil {
		return err
	}

	s.replayer, s.replayed, err = virtualtime.NewReplayer(ctx, s.Test, s.Child, s.baseline)
	failedAsBefore := s.replayed.Info.Error != "" && s.stored.Info.Error != "" && ctx.Err() == nil
	if err != nil && !failedAsBefore {
		return fmt.Errorf("cannot replay the run: %w", err)
	}

	if err := checkFaults(s.replayed); err != nil {
		return err
	}

	// The record may contain secrets. Without a name, it disappears however this process ends.
	if s.record, err = os.Open(s.baseline.Path(replay.RecordFile)); err != nil {
		return err
	}
	if err := os.Remove(s.record.Name()); err != nil {
		return err
	}

	s.difference, err = CompareHistories(s.folder, s.baseline)
	wasCutShort := s.stored.Info.Status == "interrupted" || s.stored.Info.Status == "running"
	if wasCutShort && s.difference.At >= s.stored.History.Duration() {
		s.difference = Difference{}
	}
	return err
}

// ErrNotIdentical is wrapped by the error of a request that needs an exact replay, if the replay has another history than the run.
var ErrNotIdentical = errors.New("the replay does not match the run")

// replayExactly is replayUnchanged for requests whose results would otherwise describe another run.
func (s *session) replayExactly(ctx context.Context) error {
	if err := s.replayUnchanged(ctx); err != nil || !s.difference.Differs {
		return err
	}

	cause := "the simulated system depends on something that capsize does not control"
	switch changed := depends.Changed(s.folder.Dir); {
	case s.stored.Info.FromGoTest(): // the test is rebuilt for the replay, so its hash always differs
		cause = "the code has changed, or the test was built with other flags; set those in GOFLAGS"
	case s.buildHasChanged():
		cause = "the run was recorded by a different build, and a seed gives the same history only with the same code"
	case changed != nil:
		cause = changed.Error()
	}
	return advice.Error{
		Err: fmt.Errorf("%w: the histories differ from %s on", ErrNotIdentical, prose.At(s.difference.At)),
		Why: cause,
		Do:  s.request.Search + "\n         finds a failing run of this build; then repeat this command with that run",
	}
}

func (s *session) buildHasChanged() bool {
	before := s.stored.Info
	now := s.replayed.Info
	for role, server := range now.Servers() {
		if before.Servers()[role].SHA256 != server.SHA256 {
			return true
		}
	}
	return before.Versions["binary"] != now.Versions["binary"]
}

// messages returns the messages of the unchanged replay. It can be called only once.
func (s *session) messages() ([]messages.Message, error) {
	reader := messages.Reader{
		Origin: s.replayed.Info.Origin, NewLabeler: harness.AboutOf(s.Test.Target).LabelMessages,
		Secrets: secret.New(secret.NamesInRun(s.Test.Target, s.Test.Env)...),
	}
	return reader.Read(s.record)
}

// findings checks a run, and returns the findings without measuring what else the check would have noticed.
func (s *session) findings(ctx context.Context, rec harness.Recorded) harness.Results {
	options := consistency.CheckOptionsOf(ctx)
	options.SkipPower = true
	rec.Info.Control = s.stored.Info.Control // without faults, every replay is the same run
	return harness.Judge(options.With(ctx), rec, s.Test.Workload.Checker, s.Test.Budget)
}

// newLab returns a lab whose experiments are replays of this session's run, and fail if they have a violation.
func (s *session) newLab(violation why.Violation) *lab {
	return newLab(s.request.Jobs, func(ctx context.Context, order replay.Order) (outcome, error) {
		folder, err := s.newFolder()
		if err != nil {
			return outcome{}, err
		}
		defer func() { _ = os.RemoveAll(folder.Dir) }()

		rec, failure := s.replayer.Replay(ctx, folder, order, nil)
		if rec.Info.Origin.IsZero() { // the start of the cluster is the same in every replay, so the host is the cause
			return outcome{}, cmp.Or(ctx.Err(), failure, errors.New("a replay ended before its load began"))
		}
		if err := cmp.Or(ctx.Err(), s.checkPast(folder, order)); err != nil {
			return outcome{}, err
		}

		// Which weaker guarantees a history breaks can take long to decide, and matters only if it changes the name of an anomaly.
		o := outcomeOf(s.findings(consistency.CheckOptions{VerdictOnly: true}.With(ctx), rec), violation, order.FinalReads)
		if o.other != "" {
			o = outcomeOf(s.findings(ctx, rec), violation, order.FinalReads)
		}
		o.noVerdict = o.noVerdict || o == outcome{} && failure != nil
		o.silent = order.Withhold != replay.Stream{} && isSilenced(rec.History, violation, order.WithholdAt)
		return o, ctx.Err()
	})
}

// checkPast returns an error if a replay differs from the unchanged one before its order took effect. No count would then mean anything.
func (s *session) checkPast(folder store.Folder, order replay.Order) error {
	changed := order.EndAt
	if info := s.replayed.Info; info.StoppedAtViolation { // an experiment continues instead
		changed = min(changed, info.LoadEnd)
	}
	if order.Future != 0 {
		changed = min(changed, order.ForkAt)
	}
	if order.Withhold != (replay.Stream{}) {
		changed = min(changed, order.WithholdAt)
	}
	for _, strike := range s.replayed.History.Strikes {
		if order.Omit.Has(strike.ID) && wasAttempted(strike) {
			changed = min(changed, strike.Began)
		}
	}

	d, err := CompareHistories(s.baseline, folder)
	if err == nil && d.Differs && d.At < changed {
		return fmt.Errorf("the simulation is not deterministic: a replay that was changed at %s differs from the run at %s",
			prose.At(changed), prose.At(d.At))
	}
	return err
}
