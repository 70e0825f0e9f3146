package consistency

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/checking"
)

// Validity is the outcome of a check or of a run. The zero value is Unknown, so that a verdict that was never set
// proves nothing.
type Validity uint8

// The outcomes of a check.
const (
	Unknown Validity = iota
	Valid
	Invalid
)

// Further outcomes of a run.
const (
	Allowed Validity = Invalid + 1 + iota // something went wrong that was neither promised nor required
	Error                                 // the run itself failed
)

var validityNames = [...]string{Unknown: "unknown", Valid: "valid", Invalid: "invalid", Allowed: "allowed", Error: "error"}

// String returns valid, allowed, invalid, unknown or error.
func (v Validity) String() string {
	if int(v) < len(validityNames) {
		return validityNames[v]
	}
	return fmt.Sprintf("validity(%d)", uint8(v))
}

// MarshalText returns the word of [Validity.String].
func (v Validity) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText parses a word of [Validity.String].
func (v *Validity) UnmarshalText(text []byte) error {
	for i, name := range validityNames {
		if name == string(text) {
			*v = Validity(i)
			return nil
		}
	}
	return fmt.Errorf("unknown verdict %q (expected one of %s)", text, strings.Join(validityNames[:], ", "))
}

// Verdict is the answer of a checker. If Validity is Unknown, Reason says why.
type Verdict struct {
	Validity  Validity  // whether the history has the guarantee of [Checker].Guarantee
	Reason    string    // one sentence without a full stop
	Ops       int       // how many operations were checked
	Keys      int       // how many keys were checked
	Undecided []string  // keys without a decision; not all of them if there are thousands
	Anomalies []Anomaly // at least one if Validity is Invalid
	// TooWeak is true if Validity is Unknown only because too few operations could have shown a violation. Unlike a check that gave up,
	// such a history hides none, so other runs can make up for it.
	TooWeak bool
	// Weaker says whether an invalid history has weaker guarantees. One that is missing was not decided.
	Weaker map[Guarantee]Validity
	// WhyUnknown says why a weaker guarantee was not decided and what would help, in a sentence without a full stop. It
	// may lack any of them.
	WhyUnknown map[Guarantee]string
	// Phrases describe the operations in reports, by function. It may be nil.
	Phrases map[string]Phrase
	// Ledger says which responses the checker used. If it is nil, a checker that reaches a verdict is taken to have used all of them.
	Ledger *Ledger `json:"-"`
	// Stats are further facts about the check, for results.json.
	Stats map[string]any
	// Plant names the ways in which an operation, given by its position in Pairs, could have gone wrong, so that the
	// power of the history can be measured: see [Verdict.Power]. There are none where something did go wrong. Plant may
	// be nil.
	Plant func(op int) []Violation `json:"-"`
	// WhyUndetected says, by kind of violation, what in this history can hide one, in a clause without a full stop. If the power
	// is too low, it replaces the general advice. It may lack any kind.
	WhyUndetected map[string]string `json:"-"`
}

// Anomaly is something wrong in a history. Witness holds the operations that prove it. It is minimal: without any one
// of them, the others would be legal.
type Anomaly struct {
	Name string // such as stale read, lost write or duplicate
	// Guarantee is the weakest guarantee that the anomaly breaks. "" means that of the checker.
	Guarantee Guarantee
	// Also has further guarantees that it breaks and that do not follow from Guarantee.
	Also        []Guarantee
	Key         string
	Explanation string // in sentences, with times
	Focus       Focus  // what Explanation is about
	Witness     []history.Pair
	// Impossible is the Index of the operation in Witness that has no place in any legal order of the others; -1 if
	// there is no single one.
	Impossible int
	// Count is how many operations of the history were wrong in this way, or how many distinct records of a log. 0 means 1.
	// If AtLeast is set, there may be more.
	Count   int
	AtLeast bool
	Of      int   // how many operations could have been wrong in this way; 0 if that is not known
	Wrong   []int // the Index of each operation that was wrong in this way, as far as they are known
	// Proofs are for the wrong operations, or for those that are [WorthProving]. A checker may leave them out.
	Proofs []Proof
	// Staleness is how old the oldest answer was that was wrong in this way; 0 if that is not known or makes no sense.
	Staleness time.Duration
	// Summary says how much was wrong in this way: "6 of 369 reads were stale, by up to 1.3 s". It may be "".
	Summary string
}

// Breaks reports whether the anomaly proves that a history does not have a guarantee.
func (a *Anomaly) Breaks(g Guarantee) bool {
	return g.Includes(a.Guarantee) || slices.ContainsFunc(a.Also, g.Includes)
}

// Checker judges a history. It must not change the history, and may be used by several goroutines at once.
type Checker interface {
	Name() string
	// Guarantee is the strongest guarantee that the checker decides. It is "" if the checker is about something else,
	// which every system is taken to promise.
	Guarantee() Guarantee
	// Check judges the history. If ctx ends first, it returns what it found so far; unless it found a violation, that
	// is Unknown. An error means that the checker cannot judge this history, because it is of another workload. It
	// never means that the system misbehaved.
	Check(ctx context.Context, h history.History) (Verdict, error)
}

// CheckerFunc returns a [Checker] with this name, this guarantee and this Check method.
func CheckerFunc(name string, g Guarantee, check func(context.Context, history.History) (Verdict, error)) Checker {
	return checkerFunc{name, g, check}
}

type checkerFunc struct {
	name      string
	guarantee Guarantee
	check     func(context.Context, history.History) (Verdict, error)
}

func (c checkerFunc) Name() string { return c.name }

func (c checkerFunc) Guarantee() Guarantee { return c.guarantee }

func (c checkerFunc) Check(ctx context.Context, h history.History) (Verdict, error) {
	return c.check(ctx, h)
}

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

// IsNeeded reports whether the verdict may depend on a weaker guarantee of a history that lacks the checker's own. A checker should spend
// little time on the others. Outside of harness.Judge, every guarantee is needed, except that [ExactlyOnce] must always be named.
func IsNeeded(ctx context.Context, weaker, own Guarantee) bool {
	needed, isKnown := ctx.Value(checking.NeededKey{}).([]Guarantee)
	if weaker == ExactlyOnce { // a promise such as ordered-log, which includes it, says nothing about the target's queues
		return slices.Contains(needed, weaker)
	}
	return !isKnown || slices.ContainsFunc(needed, func(g Guarantee) bool { return g != own && g.Includes(weaker) })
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

// Causality returns the checker of [Causal] for the plain reads and writes of another checker, or nil. A checker offers
// one with a method Causality() Checker. Checkers of transactions need none, because Causal is one of their levels.
func Causality(c Checker) Checker {
	if offering, ok := c.(interface{ Causality() Checker }); ok {
		return offering.Causality()
	}
	return nil
}

// AccessesOf returns what the operations of a checker's datatype do, or nil. A checker declares that with a method
// Accesses() history.Accesses. The access of an undeclared operation is inferred from its name.
func AccessesOf(c Checker) history.Accesses {
	if declaring, ok := c.(interface{ Accesses() history.Accesses }); ok {
		return declaring.Accesses()
	}
	return nil
}

// Replicated is an optional interface of a [Checker] whose objects can be read on every node.
type Replicated interface {
	// Convergence returns the checker of [Converges] for the same objects, or nil if there is none.
	Convergence() Checker
}

// Convergence returns the checker of [Converges] for the objects of another one, or nil.
func Convergence(c Checker) Checker {
	if r, ok := c.(Replicated); ok {
		return r.Convergence()
	}
	return nil
}

// Divergence is the name of the anomaly of [Converges] that time can mend: nodes that still answer differently.
const Divergence = "divergence"

// LagChecker is an optional interface of a [Checker], or of its [Convergence], with which a run tells late writes from lost ones.
type LagChecker interface {
	// Lags reports whether the latest final reads lack an acknowledged write, or disagree with each other. It is called during the
	// run, so it must not search.
	Lags(history.History) bool
}

// CoverageChecker is an optional interface of a [Checker] that needs more of a history than a few successful operations of each type.
type CoverageChecker interface {
	// NeedsMore reports whether the verdict on a history would be unknown because too little has happened. A simulated load then
	// continues after its faults. It is called during the run, so it must not search.
	NeedsMore(history.History) bool
}

// Violation is a way in which an operation of a history could have gone wrong.
type Violation struct {
	Kind string
	// Try plants it into a copy of the history, which then looks like that of a system with a bug, and says whether the
	// checker notices. It should take no longer than a check of some hundred operations.
	Try func() Planted
}

// The kinds of violations.
const (
	StaleRead   = "stale read"   // an operation is answered from an earlier state
	LostWrite   = "lost write"   // an acknowledged write is gone, with the later ones up to the next read
	MissedWrite = "missed write" // a transaction does not see another that was acknowledged before it began
	Duplicate   = "duplicate"    // an element is there twice
	Reordered   = "reordered"    // two elements have changed places
)

// Planted is what became of a violation that was to be planted.
type Planted uint8

// The outcomes.
const (
	NotPlanted Planted = iota // it is not known how, or something had gone wrong already
	Impossible                // no such thing can happen there, such as a stale read before the first write
	Found                     // the checker noticed it
	Missed                    // it did not
	Unseen                    // no client read anything that could have shown it
)
