package server

// The commands about the assertions that a node's programs write.
const (
	SpoolAssertions = "spool assertions"
	AwaitAssertions = "await assertions"
	TakeAssertions  = "take assertions"
)

// Assertions is the next part of what a node's programs have written to the files of an SDK.
type Assertions struct {
	Text []byte `json:"text"`
	// HasMore is set if the response had no room for the rest.
	HasMore bool `json:"has_more,omitempty"`
	// Lost says why some of their output may be missing, or is "".
	Lost string `json:"lost,omitempty"`
}
