package images

import (
	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/registry"

	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
)

// FullName returns the name of an image with its registry. Testcontainers puts the mirror of a company before every
// name without one, and before docker.io, so also before images that only this machine has.
func FullName(image string) string { return imagename.Full(image) }

// login returns the credentials for the registry of an image in the form that the engine takes, or "" if there are none.
func login(image string) (string, error) {
	found, err := imagename.LoginFor(image)
	switch {
	case err != nil || found.Secret == "":
		return "", err
	case found.User == "":
		return authconfig.Encode(registry.AuthConfig{IdentityToken: found.Secret})
	}
	return authconfig.Encode(registry.AuthConfig{Username: found.User, Password: found.Secret})
}
