// Package flawed is a small replicated server with a flaw for each of capsize's faults. Without a flaw it is linearizable and durable,
// and no flaw shows in a healthy cluster.
//
// It serves the lists of capsize's HTTP protocol. Node n1 orders all writes in a journal. The other nodes forward writes to it, and copy
// its journal before they serve a read.
package flawed

// Flaw is a bug of the server.
type Flaw string

// None selects the correct server.
const None Flaw = "none"

// The flaws of a follower that loses touch with the primary or with its clients.
const (
	StaleAfterTimeout  Flaw = "stale-after-timeout"  // it reads its own copy if the primary does not respond
	StaleAfterError    Flaw = "stale-after-error"    // it handles timeouts, but ignores other errors
	PromotesItself     Flaw = "promotes-itself"      // it becomes a second primary after a failed heartbeat
	ReconnectsOnce     Flaw = "reconnects-once"      // it stops following after its second outage
	NeverResubscribes  Flaw = "never-resubscribes"   // it stops following when a long-lived connection breaks
	ResolvesOnce       Flaw = "resolves-once"        // it keeps the address that the primary had at its first connection
	ResendsWrites      Flaw = "resends-writes"       // it forwards a write again if its connection breaks
	ExpiresWithClients Flaw = "expires-with-clients" // it stops following when the sessions of its clients expire
	BlamesThePrimary   Flaw = "blames-the-primary"   // it promotes itself after a long silence, even if it was the one that stalled
)

// The flaws that depend on time.
const (
	RejectsLateWrites      Flaw = "rejects-late-writes"      // a follower reports a forwarded write as failed while it is in transit
	RetriesLateWrites      Flaw = "retries-late-writes"      // a follower forwards such a write again
	AcknowledgesLateWrites Flaw = "acknowledges-late-writes" // a follower acknowledges such a write
	RejectsSlowSyncs       Flaw = "rejects-slow-syncs"       // the primary reports a write as failed while its sync is in progress
	RejectsSlowWork        Flaw = "rejects-slow-work"        // the primary reports a stored write as failed if indexing it overruns a deadline
	SleepsToSynchronize    Flaw = "sleeps-to-synchronize"    // the primary reuses a buffer when another goroutine should be done with it
	TrustsTimestamps       Flaw = "trusts-timestamps"        // the primary takes a write with an old timestamp for a duplicate
)

// The flaws of storage and recovery.
const (
	BuffersWrites        Flaw = "buffers-writes"         // the journal is written only at a shutdown
	SwallowsAfterRestart Flaw = "swallows-after-restart" // after a slow restart, writes are acknowledged and dropped
	BadCheckpoint        Flaw = "bad-checkpoint"         // a graceful shutdown saves only half of the journal
	NeverSyncs           Flaw = "never-syncs"
	IgnoresSyncErrors    Flaw = "ignores-sync-errors"
	RepairsLater         Flaw = "repairs-later"         // a failed write is acknowledged, and stored together with the next one
	KeepsTornRecord      Flaw = "keeps-torn-record"     // a failed write is rejected, but later records follow its first half
	StaysReadOnly        Flaw = "stays-read-only"       // after a failed write, all writes are rejected until a restart
	SkipsCorruptRecords  Flaw = "skips-corrupt-records" // recovery stops at a bad checksum, but counts the remaining records as read
	RemembersPositions   Flaw = "remembers-positions"   // the primary never sends a follower a record twice
	CompactsTooMuch      Flaw = "compacts-too-much"     // a compaction drops live records
	CompactsInPlace      Flaw = "compacts-in-place"     // a compaction empties the journal before it writes the new one
	ChangesChecksum      Flaw = "changes-checksum"      // this version cannot read the journal of the others
)
