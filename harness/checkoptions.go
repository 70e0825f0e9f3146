package harness

import (
	"context"
	"time"
)

// CheckOptions say how to judge a history. The zero value asks for the whole verdict, within a checker's own limits.
type CheckOptions struct {
	// Budget takes precedence over a checker's own limits, field by field.
	Budget Budget
	// Progress, where set, is told how many keys are finished. It may be called by several goroutines at once, and must
	// not block.
	Progress func(done, total int)
	// Found, where set, is told as soon as something is proven to be wrong, maybe more than once. It is called like Progress.
	Found func()
	// VerdictOnly asks for the verdict and the anomalies, and not which weaker guarantees an invalid history has.
	VerdictOnly bool
	// SkipPower leaves out the measurement of a run's detection power. A verdict of valid then means only that nothing was found.
	SkipPower bool
	// Engine names what alone decides linearizability, such as porcupine for a second opinion: one of
	// linearizable.Engines.
	Engine string
	// EveryKey asks to search on for an order of every key until the budget ends. Without it the other keys get no more
	// time, once a violation is proven, than it took to find it.
	EveryKey bool
	// Overdraft allows the accounts of a bank to be below zero.
	Overdraft bool
}

// Budget limits a check. A field that is zero means the checker's own limit or, if it has none, the default.
type Budget struct {
	Time   time.Duration // default 2 minutes, which a checker's own limit cannot exceed
	Memory int64         // in bytes, in addition to what was in use before; default 2 GiB
}

type checkOptionsKey struct{}

// With returns a context that passes the options to [Checker].Check, in the place of all that the context had.
func (o CheckOptions) With(ctx context.Context) context.Context {
	return context.WithValue(ctx, checkOptionsKey{}, o)
}

// CheckOptionsOf returns the options that a checker was given.
func CheckOptionsOf(ctx context.Context) CheckOptions {
	o, _ := ctx.Value(checkOptionsKey{}).(CheckOptions)
	return o
}

// Progress reports how many keys a checker has finished. It is cheap enough to be called after every key.
func Progress(ctx context.Context, done, total int) {
	if progress := CheckOptionsOf(ctx).Progress; progress != nil {
		progress(done, total)
	}
}

// TellFound reports that a checker has proven something to be wrong, before its verdict is complete.
func TellFound(ctx context.Context) {
	if found := CheckOptionsOf(ctx).Found; found != nil {
		found()
	}
}

// WithProgress sets [CheckOptions].Progress.
//
// Deprecated: use [CheckOptions].
func WithProgress(ctx context.Context, progress func(done, total int)) context.Context {
	o := CheckOptionsOf(ctx)
	o.Progress = progress
	return o.With(ctx)
}

// WithBudget sets [CheckOptions].Budget.
//
// Deprecated: use [CheckOptions].
func WithBudget(ctx context.Context, budget Budget) context.Context {
	o := CheckOptionsOf(ctx)
	o.Budget = budget
	return o.With(ctx)
}

// BudgetOf returns [CheckOptions].Budget.
//
// Deprecated: use [CheckOptionsOf].
func BudgetOf(ctx context.Context) Budget { return CheckOptionsOf(ctx).Budget }

// WithVerdictOnly sets [CheckOptions].VerdictOnly.
//
// Deprecated: use [CheckOptions].
func WithVerdictOnly(ctx context.Context) context.Context {
	o := CheckOptionsOf(ctx)
	o.VerdictOnly = true
	return o.With(ctx)
}

// VerdictOnly returns [CheckOptions].VerdictOnly.
//
// Deprecated: use [CheckOptionsOf].
func VerdictOnly(ctx context.Context) bool { return CheckOptionsOf(ctx).VerdictOnly }
