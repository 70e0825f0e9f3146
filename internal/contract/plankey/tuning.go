package plankey

// The parameters of the key "tuning" that shape the load of a run. The harness applies them itself, so they do not
// reach the target.
const (
	OpsPerKey = "ops-per-key"
	ValueSize = "value-size"
	Load      = "load"
)

// Bursts is the only value of [Load].
const Bursts = "bursts"
