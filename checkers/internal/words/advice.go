package words

// LostOrLate says why durability is unknown when the last read of a key is stale.
const LostOrLate = "the last read of a key missed an acknowledged write, which may be lost or only late; " +
	`read every key after the last fault, and mark these reads as final (:final? true, or "final": true)`
