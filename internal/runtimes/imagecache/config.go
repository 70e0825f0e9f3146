package imagecache

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// Convert returns the configuration of an image in capsize's terms.
func Convert(config v1.Config) project.Image {
	image := project.Image{
		Entrypoint: config.Entrypoint, Command: config.Cmd, Env: map[string]string{}, WorkingDir: config.WorkingDir, User: config.User,
		StopSignal: config.StopSignal, Volumes: slices.Sorted(maps.Keys(config.Volumes)),
	}
	for _, variable := range config.Env {
		name, value, _ := strings.Cut(variable, "=")
		image.Env[name] = value
	}
	for _, exposed := range slices.Sorted(maps.Keys(config.ExposedPorts)) {
		if port, err := strconv.Atoi(strings.TrimSuffix(exposed, "/tcp")); err == nil {
			image.Ports = append(image.Ports, port)
		}
	}
	if h := config.Healthcheck; h != nil {
		image.Health = &project.HealthCheck{Test: h.Test, Interval: h.Interval, Timeout: h.Timeout, StartPeriod: h.StartPeriod, Retries: h.Retries}
	}
	return image
}
