package figure

// These names are for the tests in package figure_test. Those cannot be in this package, because their fixtures import it.

type (
	LeaderBar    = leaderBar
	Placed       = placed
	SequenceRow  = sequenceRow
	SequenceSpan = sequenceSpan
)

const (
	DeposedSpan    = deposedSpan
	MaxLanes       = maxLanes
	MaxLeaderBars  = maxLeaderBars
	MaxLeaderLanes = maxLeaderLanes
	SlowPath       = slowPath
)

var (
	DrawnOps     = drawnOps
	FirstRowLine = firstRowLine
	JoinNotes    = joinNotes
)
