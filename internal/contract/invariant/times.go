package invariant

import "time"

const (
	// SettlingTime is how long after the load a check must still hold, because duplicates arrive late. A check that needs longer to pass
	// has recovered late.
	SettlingTime = 30 * time.Second
	// SimulatedRepairTime is how long a check may fail in simulation without load and without progress. It covers a job that runs every
	// 15 minutes.
	SimulatedRepairTime = 16 * time.Minute
)
