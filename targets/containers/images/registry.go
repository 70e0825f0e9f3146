package images

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/cpuguy83/dockercfg"
	"github.com/distribution/reference"
	"github.com/magiconair/properties"
	"github.com/moby/moby/api/pkg/authconfig"
	"github.com/moby/moby/api/types/registry"
)

const dockerHub = "docker.io"

// domain returns the registry of an image, and the rest of its name.
func domain(image string) (registry, rest string) {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return "", image
	}
	registry = reference.Domain(named)
	return registry, strings.TrimPrefix(named.String(), registry+"/")
}

// FullName returns the name of an image with its registry. Testcontainers puts the mirror of a company before every
// name without one, and before docker.io, so also before images that only this machine has.
func FullName(image string) string {
	if registry, rest := domain(image); registry == dockerHub {
		return "index." + dockerHub + "/" + rest // another name for the same registry
	}
	return image
}

// hubMirror returns where a company has the images of Docker Hub, or "". It reads the settings of Testcontainers
// itself, because that package reads all of them once, too early for what package containers sets there.
func hubMirror() string {
	if mirror := os.Getenv("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX"); mirror != "" {
		return mirror
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return ""
	}
	settings, err := properties.LoadFile(filepath.Join(home, ".testcontainers.properties"), properties.UTF8)
	if err != nil {
		return "" // most users have none
	}
	return settings.GetString("hub.image.name.prefix", "")
}

// mirrored returns the name under which an image is pulled.
func mirrored(image string) string {
	mirror := hubMirror()
	if registry, _ := domain(image); mirror == "" || registry != dockerHub || strings.HasPrefix(image, dockerHub+"/") {
		return image
	}
	return path.Join(mirror, image)
}

// login returns the credentials that "docker login" has stored for the registry of an image, or that DOCKER_AUTH_CONFIG
// has, in the form that the engine takes; "" if there are none.
func login(image string) (string, error) {
	host, _ := domain(image)
	host = dockercfg.ResolveRegistryHost(host)
	get := dockercfg.GetRegistryCredentials
	if given := os.Getenv("DOCKER_AUTH_CONFIG"); given != "" {
		var config dockercfg.Config
		if err := json.Unmarshal([]byte(given), &config); err != nil {
			return "", fmt.Errorf("cannot read DOCKER_AUTH_CONFIG: %w", err)
		}
		get = config.GetRegistryCredentials
	}
	user, password, err := get(host)
	switch {
	case err != nil:
		return "", fmt.Errorf("cannot read the credentials for %s: %w", host, err)
	case password == "":
		return "", nil
	case user == "":
		return authconfig.Encode(registry.AuthConfig{IdentityToken: password})
	}
	return authconfig.Encode(registry.AuthConfig{Username: user, Password: password})
}
