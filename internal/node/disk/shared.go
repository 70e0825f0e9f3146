package disk

// SharedService is the name of the service that makes a disk for other containers. Its argument is a folder that shares its
// mounts with them.
const SharedService = "shared-disk"

// ExecService is the name of the service that becomes the command in its arguments, and lets the node's agent see its
// calls of sync(2) and syncfs(2).
const ExecService = "exec-with-syncs"

// What SharedService makes in its folder, and what it prints then.
const (
	SharedFiles  = "files"   // the disk
	SharedSocket = "control" // for the agent
	SharedReady  = "the disk is mounted"
)
