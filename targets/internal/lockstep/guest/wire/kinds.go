package wire

// More kinds of frames, each at the end of its group.
const (
	Unreachable  = Room + 1
	SetAttribute = SyncFailed + 1
	Refused      = Described + 1
	Threaded     = Used + 1
)
