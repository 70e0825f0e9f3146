package imagename

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"runtime"
	"slices"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// archive is the path of a tar file.
type archive string

// The entries that list the images of an archive, in the formats of "docker save" and of the OCI image layout.
const dockerList, ociList = "manifest.json", "index.json"

// The limits on an OCI archive. Registries have the same one for a manifest.
const (
	maxDocumentBytes = 4 << 20
	maxDescriptors   = 1000
)

func (a archive) open(name string) (io.ReadCloser, error) {
	file, err := os.Open(string(a))
	if err != nil {
		return nil, err
	}
	for entries := tar.NewReader(file); ; {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			err = fmt.Errorf("it lacks %s", name)
		}
		if err != nil {
			return nil, errors.Join(err, file.Close())
		}
		if path.Clean(header.Name) == name {
			return struct {
				io.Reader
				io.Closer
			}{entries, file}, nil
		}
	}
}

func (a archive) has(name string) bool {
	entry, err := a.open(name)
	return err == nil && entry.Close() == nil
}

// decode parses an entry as JSON, and also returns its text.
func (a archive) decode(name string, into any) ([]byte, error) {
	entry, err := a.open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = entry.Close() }()

	text, err := io.ReadAll(io.LimitReader(entry, maxDocumentBytes+1))
	switch {
	case err != nil:
		return nil, err
	case len(text) > maxDocumentBytes:
		return nil, fmt.Errorf("%s has more than %d MB", name, maxDocumentBytes>>20)
	}
	if err := json.Unmarshal(text, into); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

func blobName(digest v1.Hash) string { return path.Join("blobs", digest.Algorithm, digest.Hex) }

// ociImage returns the only image of an OCI archive, or else its only one for this machine.
func (a archive) ociImage() (v1.Image, error) {
	found, err := a.listImages()
	if err != nil {
		return nil, err
	}
	here := v1.Platform{OS: "linux", Architecture: runtime.GOARCH}
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(d v1.Descriptor) bool { return d.Platform != nil && !d.Platform.Satisfies(here) })
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("it has %d images for %s, but must have exactly one", len(found), here)
	}

	image := &ociImage{ociBlob: ociBlob{a, found[0]}}
	if image.rawManifest, err = a.decode(blobName(found[0].Digest), &image.manifest); err != nil {
		return nil, err
	}
	if image.rawConfig, err = a.decode(blobName(image.manifest.Config.Digest), new(v1.ConfigFile)); err != nil {
		return nil, err
	}
	return partial.CompressedToImage(image)
}

// listImages follows nested indexes, and returns each image once, however many tags it has.
func (a archive) listImages() (images []v1.Descriptor, err error) {
	seen := map[v1.Hash]bool{}
	for pending := []string{ociList}; len(pending) > 0; pending = pending[1:] {
		var index v1.IndexManifest
		if _, err := a.decode(pending[0], &index); err != nil {
			return nil, err
		}
		for _, d := range index.Manifests {
			isAttestation := d.Platform != nil && d.Platform.OS == "unknown"
			switch {
			case seen[d.Digest], isAttestation:
			case d.MediaType.IsIndex():
				pending = append(pending, blobName(d.Digest))
			case d.MediaType.IsImage():
				images = append(images, d)
			}
			seen[d.Digest] = true
		}
		if len(seen) > maxDescriptors {
			return nil, fmt.Errorf("it lists more than %d manifests", maxDescriptors)
		}
	}
	return images, nil
}

// ociBlob is a partial.CompressedLayer. Whoever unpacks a layer verifies it against the image's configuration.
type ociBlob struct {
	archive    archive
	descriptor v1.Descriptor
}

func (b ociBlob) Digest() (v1.Hash, error) { return b.descriptor.Digest, nil }

func (b ociBlob) Size() (int64, error) { return b.descriptor.Size, nil }

func (b ociBlob) MediaType() (types.MediaType, error) { return b.descriptor.MediaType, nil }

func (b ociBlob) Compressed() (io.ReadCloser, error) {
	return b.archive.open(blobName(b.descriptor.Digest))
}

// ociImage is a partial.CompressedImageCore.
type ociImage struct {
	ociBlob                // of the manifest
	manifest               v1.Manifest
	rawManifest, rawConfig []byte
}

func (i *ociImage) RawManifest() ([]byte, error) { return i.rawManifest, nil }

func (i *ociImage) RawConfigFile() ([]byte, error) { return i.rawConfig, nil }

func (i *ociImage) LayerByDigest(digest v1.Hash) (partial.CompressedLayer, error) {
	for _, layer := range i.manifest.Layers {
		if layer.Digest == digest {
			return ociBlob{i.archive, layer}, nil
		}
	}
	return nil, fmt.Errorf("the image has no layer %s", digest)
}
