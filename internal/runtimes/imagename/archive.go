package imagename

import (
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// OpenArchive returns the image in a file for which [IsArchive] holds, and its ID.
func OpenArchive(file string) (image v1.Image, id v1.Hash, err error) {
	if a := archive(file); !a.has(dockerList) && a.has(ociList) {
		image, err = a.ociImage()
	} else {
		image, err = tarball.ImageFromPath(file, nil)
	}
	if err == nil {
		id, err = image.ConfigName()
	}
	if err != nil {
		return nil, id, advice.Refuse("cannot read the image in %s", file).Because(err).Try("docker save IMAGE -o " + file)
	}
	return image, id, nil
}
