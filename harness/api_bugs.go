package harness

// KnownBug is a bug of a target that has been found before. It does not affect verdicts: a run that shows it is still a violation.
type KnownBug struct {
	Title string // a sentence without its period: "etcd loses writes after a snapshot"
	// Page describes the bug. It is a web address, or a path in capsize's repository.
	Page string
	// Versions are those in which the bug was observed. FixedIn is the first version that is known not to have it, or "".
	Versions []string
	FixedIn  string
	// Guarantee is what the bug violates.
	Guarantee Guarantee
	// Conditions says what has to happen, as in "a power loss within seconds of installing a snapshot".
	Conditions string
	// Realism says how far the bug has been confirmed, and Caveat what that leaves out, as in "not expected on ext4".
	Realism Realism
	Caveat  string
	// TestedFix is the change that has made the bug disappear, or "" if none was tested.
	TestedFix string
	// Signature is the zero value if nothing tells the runs with this bug from others.
	Signature Signature
}

// Realism is the most realistic setting in which a bug has been observed.
type Realism string

// The settings, the least realistic first.
const (
	InSimulation      Realism = "simulation only"
	WithRealProcesses Realism = "real processes"
	OnRealDisk        Realism = "real processes on real ext4"
)

// Signature recognizes the findings that show a [KnownBug]. A finding must meet all of its conditions.
type Signature struct {
	// Anomalies has the names of the findings that the bug causes.
	Anomalies []string
	// Faults has the kinds of fault that cause the bug. Unless it is empty, one of them must have taken effect.
	Faults []string
	// Log is a text that a node must have logged, unless it is "". For a panic, it must be in the panic's own lines.
	Log string
	// Error is a text that the error of one of the finding's operations must contain, unless it is "".
	Error string
}

// CannotRestart returns the [Signature].Anomalies of a node that exits at every start.
func CannotRestart() []string { return []string{"crash", "no recovery"} }
