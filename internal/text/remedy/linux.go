package remedy

import (
	"runtime"

	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// UseLinux is the advice for a host that lacks something which a Linux container would have.
func UseLinux() Text {
	switch {
	case cmdline.IsInDocker():
		return Textf("see what this container lacks with %s", cmdline.New("doctor"))
	case runtime.GOOS == "windows":
		return Plain("run capsize in WSL 2")
	}
	return Plain("add --" + cmdline.InDockerFlag + " to run the command in a Linux container")
}
