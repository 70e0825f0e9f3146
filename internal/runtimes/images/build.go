package images

import (
	"bytes"
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/runtimes/engine"
)

// imageReference matches the instructions that name another image.
var imageReference = regexp.MustCompile(`(?m)^(FROM |COPY --from=)(\S+)`)

// Build builds an image from the text of a Dockerfile that has one stage and copies files only from other images. It gets those images as
// [Resolve] does, so the user's mirror and credentials apply.
func Build(ctx context.Context, e *engine.Engine, name, dockerfile string, progress func(string)) error {
	references := imageReference.FindAllStringSubmatch(dockerfile, -1)
	if references == nil {
		return errors.New("the Dockerfile has no FROM line")
	}
	for _, reference := range references {
		image, err := Resolve(ctx, e, reference[2], "", progress)
		if err != nil {
			return err
		}
		dockerfile = strings.Replace(dockerfile, reference[0], reference[1]+image.Ref, 1)
	}

	var archive bytes.Buffer
	if err := writeFiles(&archive, map[string][]byte{"Dockerfile": []byte(dockerfile)}); err != nil {
		return err
	}

	tell(progress, "building the image %s", name)
	result, err := e.ImageBuild(ctx, &archive, client.ImageBuildOptions{Tags: []string{name}, Remove: true, ForceRemove: true})
	if err != nil {
		return err
	}
	var output strings.Builder
	if err := read(ctx, result.Body, func(m jsonstream.Message) { output.WriteString(m.Stream) }); err != nil {
		return errors.Join(err, errors.New(lastLines(output.String(), 3)))
	}
	return nil
}
