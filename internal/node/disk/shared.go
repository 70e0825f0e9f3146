package disk

// SharedService is the name of the service that makes a disk for other containers. Its argument is a folder that shares its
// mounts with them.
const SharedService = "shared-disk"

// What that service makes in its folder, and what it prints then.
const (
	SharedFiles  = "files"   // the disk
	SharedSocket = "control" // for the agent
	SharedReady  = "the disk is mounted"
)
