package indocker

import "os"

// The host controls the container's first process through a named pipe. The engine closes that pipe when the host's process ends, even if
// it is killed, and the command is then killed too.
const controlPipe = "/run/capsize-control"

// The bytes that the host writes to the pipe.
const (
	startRequest     = 's'
	interruptRequest = 'i'
)

// accountVariable holds an account as JSON. Only the container's first process has it.
const accountVariable = "CAPSIZE_HOST_ACCOUNT"

// account is the user who runs the command, and who therefore owns the files that it creates.
type account struct {
	UID, GID int
	Groups   []int
}

// IsEntry reports whether this process is the first of a container, and must call [Enter].
func IsEntry() bool { return os.Getpid() == 1 && os.Getenv(accountVariable) != "" }
