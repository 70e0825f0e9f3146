package project

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"time"
)

// Image is the configuration of an image that this machine has.
type Image struct {
	Ref string `json:"-"` // the name by which a container engine finds it
	// Path is that of the harness.Executable of an image that has been unpacked for the native or the simulation runtime.
	Path string `json:"-"`
	// Architecture is in Go's notation.
	Architecture string `json:"-"`

	Entrypoint, Command []string
	Env                 map[string]string
	WorkingDir          string
	User                string
	StopSignal          string
	Health              *HealthCheck
	Ports               []int    // that it exposes
	Volumes             []string // sorted
	// VolumeOwner is the ID of the user to whom the entrypoint probably switches, or 0. It is known only for an unpacked image.
	VolumeOwner int
}

// The entries in the directory of an unpacked image.
const (
	ImageConfig = "config.json" // an [Image]
	ImageFiles  = "files"
)

// ReadImage returns the configuration of an unpacked image. path is that of its harness.Executable.
func ReadImage(path string) (image Image, err error) {
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &image)
	}
	if err != nil {
		return image, fmt.Errorf("cannot read the configuration of an image: %w", err)
	}
	image.Path = path
	image.Architecture = runtime.GOARCH // no other image is unpacked
	return image, nil
}

// SetImage sets Resolved, and adds a mount for each VOLUME of the image.
func (c *Container) SetImage(image Image) {
	c.Resolved = image
	c.AddVolumes(image.Volumes)
}

// AddVolumes mounts an anonymous volume at each directory that has no mount yet.
func (c *Container) AddVolumes(dirs []string) {
	for _, dir := range dirs {
		c.AddMount(Mount{Store: NewVolume(dir), Target: dir, isImplied: true, isOfImage: true})
	}
}

// HealthCheck returns the check of the file, completed by that of the image and by Docker's defaults. It returns nil if there is none.
func (c *Container) HealthCheck() *HealthCheck {
	const defaultInterval, defaultRetries = 30 * time.Second, 3

	own := *cmp.Or(c.Health, &HealthCheck{})
	image := *cmp.Or(c.Resolved.Health, &HealthCheck{})
	if len(own.Test) == 0 {
		own.Test = image.Test
	}
	if len(own.Test) < 2 { // such as NONE
		return nil
	}
	own.Interval = cmp.Or(own.Interval, image.Interval, defaultInterval)
	own.Timeout = cmp.Or(own.Timeout, image.Timeout, defaultInterval)
	own.StartPeriod = cmp.Or(own.StartPeriod, image.StartPeriod)
	own.Retries = cmp.Or(own.Retries, image.Retries, defaultRetries)
	return &own
}
