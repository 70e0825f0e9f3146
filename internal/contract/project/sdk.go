package project

// The files through which a container reports its assertions. See package internal/owntests/sdk.
const (
	SDKDir = "/.capsize-sdk"
	// SDKOutput is for scripts, and for an SDK that cannot load the library. They may overwrite it.
	SDKOutput = SDKDir + "/" + SDKOutputName
	// SDKLibraryOutput is for the library, which only appends.
	SDKLibraryOutput = SDKDir + "/" + SDKLibraryOutputName
	// SDKHealed is empty while a program that has paused the faults waits for their heal.
	SDKHealed = SDKDir + "/.healed"

	SDKOutputName        = "sdk.jsonl"
	SDKLibraryOutputName = ".library.jsonl"
)

// SDKPlace returns the name that a node's [SDKDir] has on the [PlainDisk], or "" if the node has none.
func (s *Placement) SDKPlace(node string) string {
	for _, m := range s.Mounts[node] {
		if m.Target == SDKDir {
			return s.Places[m.Store].Name
		}
	}
	return ""
}
