package linearizable

import "github.com/capsize-dev/capsize/checkers"

// The names of anomalies that datatypes share. "Before" always means real time: the one operation had completed when
// the other was invoked.
const (
	PhantomRead        = "phantom read"
	AbortedRead        = "aborted read"
	FutureRead         = "future read"
	Duplicate          = "duplicate"
	DuplicateDelivery  = "duplicate delivery"
	CountDown          = "count going down"
	LostIncrement      = "lost increment"
	PhantomIncrement   = "phantom increment"
	SplitLock          = "split lock"
	LostLock           = "lost lock"
	UnheldRelease      = "unheld release"
	TokenNotIncreasing = "token not increasing"
	IncompatibleOrders = "incompatible orders"
	LostUpdate         = "lost update"
	LostWrite          = "lost write"
	LostDelete         = "lost delete"
	StaleRead          = "stale read"
	SpuriousFailure    = "spurious failure"
	FalseEmpty         = "false empty"
	Reordered          = "reordered"
	DirtyRead          = "dirty read"
	VanishedWrite      = "vanished write"
	MissedOwnWrite     = "missed own write"
	NonMonotonicRead   = "non-monotonic read"
	CausalityViolation = "causality violation"
	NonSequential      = "non-sequential"
	NonLinearizable    = "non-linearizable"
)

// Vocabulary returns the names above, the worst first: findings are shown in this order.
func Vocabulary() []checkers.Term {
	return []checkers.Term{
		{Name: LostWrite, Means: "an acknowledged write is missing from the final state"},
		{Name: LostDelete, Means: "a value reappeared in the final state after its delete was acknowledged"},
		{Name: AbortedRead, Means: "a read observed the value of a failed write (G1a)"},
		{Name: PhantomRead, Means: "a read returned a value that no operation could have written"},
		{Name: FutureRead, Means: "a read returned a value before it was written"},
		{Name: Duplicate, Means: "a read returned an element more times than it was added"},
		{Name: DuplicateDelivery, Means: "a queue delivered an element more times than it was enqueued"},
		{Name: SplitLock, Means: "two processes held a lock at the same time"},
		{Name: LostLock, Means: "the system denied that a process held a lock that it had acquired and not released"},
		{Name: UnheldRelease, Means: "a process released a lock that it did not hold"},
		{Name: TokenNotIncreasing, Means: "a lock returned a fencing token that was not greater than an earlier token"},
		{Name: LostUpdate, Means: "a compare-and-set succeeded although its expected value had already been overwritten"},
		{Name: LostIncrement, Means: "an acknowledged increment is missing from the final count"},
		{Name: PhantomIncrement, Means: "a counter exceeded the sum of all increments that could have taken effect"},
		{Name: IncompatibleOrders, Means: "two reads returned states that cannot both belong to the history of one object"},
		{Name: Reordered, Means: "a later write became visible before an earlier write did"},
		{Name: DirtyRead, Means: "a read of a register or a counter observed an indeterminate write that was later rolled back"},
		{Name: VanishedWrite, Means: "an indeterminate write was read but is missing from the final state (a dirty read in Jepsen)"},
		{Name: StaleRead, Means: "a read returned an old value after a newer value had been acknowledged or read"},
		{Name: MissedOwnWrite, Means: "a process read a value older than its own earlier write"},
		{Name: NonMonotonicRead, Means: "a process read a value older than one it had already read"},
		{Name: CountDown, Means: "an increment-only counter returned less than it did in an earlier read"},
		{Name: FalseEmpty, Means: "a dequeue found the queue empty although it held elements, which were dequeued later"},
		{Name: SpuriousFailure, Means: "a compare-and-set reported a mismatch although the register held the expected value"},
		{Name: CausalityViolation, Means: "an operation observed a write but missed another write that causally precedes it"},
		{Name: NonSequential, Means: "no legal order of the operations preserves each process's program order"},
		{Name: NonLinearizable, Means: "the operations have no valid linearization"},
	}
}
