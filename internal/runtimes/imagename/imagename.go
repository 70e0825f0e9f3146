// Package imagename says what the name of an image means, in the same way for every runtime.
package imagename

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cpuguy83/dockercfg"
	"github.com/distribution/reference"
	"github.com/magiconair/properties"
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

// The label of the images that capsize and .ci/images make, and its values.
const (
	Label       = "capsize.image"
	StandInKind = "standin"
	SandboxKind = "sandbox" // holds a program of capsize, and is removed when it is old
)

// Candidates returns the names under which an image may be on this machine, the preferred one first. override is the image that the user
// wants instead, or "".
func Candidates(image, override string) []string {
	wanted := cmp.Or(override, image)
	names := slices.Compact([]string{wanted, Mirrored(wanted)})
	own := StandIn(image)
	if !mayHaveStandIn(wanted) || StandIn(wanted) != own {
		return names
	}

	if _, tag := SplitTag(wanted); tag != "" && !strings.Contains(wanted, "@") {
		names = append(names, own+":"+strings.TrimPrefix(tag, "v"))
	}
	if override == "" { // a user who names a version must not get another
		names = append(names, own)
	}
	return names
}

// vendorRepositories are those with a stand-in that are not among Docker's official images. Their vendors use several registries.
var vendorRepositories = []string{"apache/kafka", "coreos/etcd", "etcd-development/etcd", "valkey/valkey"}

// mayHaveStandIn reports whether an image is the one that the stand-in with its last name stands for. Another publisher's image of the
// same server has another entrypoint and other settings.
func mayHaveStandIn(image string) bool {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return false
	}
	repository := reference.Path(named)
	isOfficial := reference.Domain(named) == dockerHub && path.Dir(repository) == "library"
	return isOfficial || slices.Contains(vendorRepositories, repository)
}

// Canonical returns the same text for all spellings of an image's name, such as redis and library/redis:latest.
func Canonical(image string) string {
	named, err := reference.ParseDockerRef(image)
	if err != nil {
		return image
	}
	return named.String()
}

// StandIn returns the name of the image that .ci/images builds in place of a public one: capsize-standin/etcd for coreos/etcd:v3.6.14.
func StandIn(image string) string {
	name, _, _ := strings.Cut(image, "@")
	repository, _ := SplitTag(name)
	return "capsize-standin/" + path.Base(repository)
}

// SplitTag splits a name into its repository and its tag.
func SplitTag(name string) (repository, tag string) {
	if at := strings.LastIndexByte(name, ':'); at > strings.LastIndexByte(name, '/') {
		return name[:at], name[at+1:]
	}
	return name, ""
}

// IsArchive reports whether a name is the path of a file that "docker save" has written.
func IsArchive(name string) bool { return strings.HasSuffix(name, ".tar") }

// Full returns the name of an image with its registry.
func Full(image string) string {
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

// Mirrored returns the name under which an image is pulled.
func Mirrored(image string) string {
	mirror := hubMirror()
	if registry, _ := domain(image); mirror == "" || registry != dockerHub || strings.HasPrefix(image, dockerHub+"/") {
		return image
	}
	return path.Join(mirror, image)
}

// Login is what a registry wants to know about a user. Without a User, Secret is an identity token.
type Login struct{ User, Secret string }

// LoginFor returns the credentials that "docker login" has stored for the registry of an image, or that DOCKER_AUTH_CONFIG has. It returns
// the zero value if there are none.
func LoginFor(image string) (Login, error) {
	host, _ := domain(image)
	host = dockercfg.ResolveRegistryHost(host)
	get := dockercfg.GetRegistryCredentials
	if given := os.Getenv("DOCKER_AUTH_CONFIG"); given != "" {
		var config dockercfg.Config
		if err := json.Unmarshal([]byte(given), &config); err != nil {
			return Login{}, fmt.Errorf("cannot read DOCKER_AUTH_CONFIG: %w", err)
		}
		get = config.GetRegistryCredentials
	}
	user, password, err := get(host)
	if err != nil {
		return Login{}, fmt.Errorf("cannot read the credentials for %s: %w", host, err)
	}
	if password == "" {
		return Login{}, nil
	}
	return Login{user, password}, nil
}
