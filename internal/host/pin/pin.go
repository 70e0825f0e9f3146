// Package pin makes a command use the images and the Go toolchain that a run has recorded, instead of those that their names mean today.
//
// The pins are in the environment, so they also apply to the processes that perform the runs of a batch.
package pin

import (
	"os"
	"slices"
	"strings"

	"github.com/distribution/reference"
)

// Image is an image that a run has used.
type Image struct {
	Ref       string // the name under which it was found
	Digest    string // NAME@sha256:... if it came from a registry, and otherwise its ID
	IsStandIn bool   // it was built by .ci/images, and not published by the project
}

// KeyPrefix begins the key of an image in the versions of a run.
const KeyPrefix = "image "

const standInMark = " (stand-in)"

// String returns the image as the versions of a run have it.
func (i Image) String() string {
	if i.IsStandIn {
		return i.Ref + " " + i.Digest + standInMark
	}
	return i.Ref + " " + i.Digest
}

// Parse is the inverse of [Image.String].
func Parse(text string) (image Image, ok bool) {
	text, image.IsStandIn = strings.CutSuffix(text, standInMark)
	space := strings.LastIndexByte(text, ' ')
	if space < 0 {
		return Image{}, false
	}
	image.Ref = text[:space]
	image.Digest = text[space+1:]
	return image, true
}

// IsAuthentic reports whether the digest is an ID, or names the same repository as Ref. A run may come from anywhere, and its plan, which the
// user trusts, shows only Ref.
func (i Image) IsAuthentic() bool {
	repository, _, isFromRegistry := strings.Cut(i.Digest, "@")
	if !isFromRegistry {
		return strings.HasPrefix(i.Digest, "sha256:")
	}
	digested, invalid := reference.ParseNormalizedNamed(repository)
	named, err := reference.ParseNormalizedNamed(i.Ref)
	return invalid == nil && err == nil && digested.Name() == named.Name()
}

// BuiltRepository has the images that capsize builds for the services of a Compose project. Like a Go server, they follow the working
// tree, and are never pinned.
const BuiltRepository = "capsize-build"

// ImagesOf returns the images in the versions of a run that can be pinned, sorted.
func ImagesOf(versions map[string]string) (images []Image) {
	for key, text := range versions {
		image, ok := Parse(text)
		if ok && strings.HasPrefix(key, KeyPrefix) && image.IsAuthentic() && !strings.HasPrefix(image.Ref, BuiltRepository+":") {
			images = append(images, image)
		}
	}
	slices.SortFunc(images, func(a, b Image) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(images)
}

const (
	imagesVariable    = "CAPSIZE_PINNED_IMAGES"
	toolchainVariable = "CAPSIZE_PINNED_GO"
)

// Set pins images, and a release of Go unless that is "", until unpin is called.
func Set(images []Image, goRelease string) (unpin func()) {
	lines := make([]string, len(images))
	for i, image := range images {
		lines[i] = image.String()
	}
	_ = os.Setenv(imagesVariable, strings.Join(lines, "\n")) // a value that the environment cannot hold pins nothing
	_ = os.Setenv(toolchainVariable, goRelease)

	return func() {
		_ = os.Unsetenv(imagesVariable)
		_ = os.Unsetenv(toolchainVariable)
	}
}

// ImageNamed returns the pinned image that was found under one of some names.
func ImageNamed(names ...string) (image Image, isPinned bool) {
	for line := range strings.SplitSeq(os.Getenv(imagesVariable), "\n") {
		if image, ok := Parse(line); ok && slices.Contains(names, image.Ref) {
			return image, true
		}
	}
	return Image{}, false
}

// GoRelease returns the pinned release of Go, such as go1.26.8, or "".
func GoRelease() string { return os.Getenv(toolchainVariable) }
