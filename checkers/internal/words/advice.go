package words

// LostOrLate says why durability is unknown when the last read of a key is stale.
const LostOrLate = "the last read of a key missed an acknowledged write, which may be either lost or delayed; " +
	`read every key after the last fault and mark those reads as final (:final? true in EDN, "final": true in JSON)`
