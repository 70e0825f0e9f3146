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
		{Name: LostWrite, Means: "an acknowledged write is gone in the end"},
		{Name: LostDelete, Means: "an acknowledged delete is undone in the end: the value is back"},
		{Name: AbortedRead, Means: "a write that had failed took effect: its value was read (G1a)"},
		{Name: PhantomRead, Means: "a read returned a value that no operation can have written"},
		{Name: FutureRead, Means: "a read returned a value before it was written"},
		{Name: Duplicate, Means: "one read returned an element more often than it was added"},
		{Name: DuplicateDelivery, Means: "a queue delivered an element more often than it was enqueued"},
		{Name: SplitLock, Means: "two processes held a lock at the same time"},
		{Name: LostLock, Means: "a process that held a lock was told that it does not hold it"},
		{Name: UnheldRelease, Means: "a process released a lock that it did not hold"},
		{Name: TokenNotIncreasing, Means: "a lock returned a fencing token that is not above an earlier one"},
		{Name: LostUpdate, Means: "a compare-and-set overwrote a newer value than the one that it replaced"},
		{Name: LostIncrement, Means: "an acknowledged increment is gone in the end"},
		{Name: PhantomIncrement, Means: "a counter is above all that can have been added by then"},
		{Name: IncompatibleOrders, Means: "two reads contradict each other: one object cannot have returned both"},
		{Name: Reordered, Means: "a later write is visible without an earlier one, or in front of it"},
		{Name: VanishedWrite, Means: "a write without an answer was read, and is gone in the end (Jepsen: dirty read)"},
		{Name: StaleRead, Means: "a read returned an old value although a newer one had been acknowledged or read before"},
		{Name: MissedOwnWrite, Means: "a process read an older value than it had written before"},
		{Name: NonMonotonicRead, Means: "a process read an older value than it had read before"},
		{Name: CountDown, Means: "a counter that only goes up was lower than a read before had shown"},
		{Name: FalseEmpty, Means: "a dequeue found the queue empty although it held elements, which were dequeued later"},
		{Name: SpuriousFailure, Means: "a compare-and-set reported a mismatch although the value was the expected one"},
		{Name: CausalityViolation, Means: "an operation saw a write, but not what causally precedes that write"},
		{Name: NonSequential, Means: "no order of the operations fits that keeps the order of each process"},
		{Name: NonLinearizable, Means: "no order of the operations fits"},
	}
}
