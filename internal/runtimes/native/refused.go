package native

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// fuseRefused returns the cause and the remedy if this user cannot mount a file system of FUSE.
func fuseRefused() error {
	device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	if err == nil {
		return device.Close()
	}
	found := advice.Error{
		Err: fmt.Errorf("simulating power loss or a hanging disk requires FUSE: %w", err),
		Do:  "sudo chmod 666 /dev/fuse (the default mode on most distributions)",
	}
	if !errors.Is(err, syscall.EACCES) {
		found.Do = "run sudo modprobe fuse; if capsize runs in a container, start it with docker run --device /dev/fuse"
	}
	return found
}
