package images

import (
	"bytes"
	"context"
	"errors"
	"regexp"
	"strings"

	"github.com/moby/moby/api/types/jsonstream"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/targets/containers/engine"
)

var fromLine = regexp.MustCompile(`(?m)^FROM (\S+)`)

// Build builds an image from the text of a Dockerfile that has one stage and copies no files. It gets the base image as
// [Resolve] does, so the user's mirror and credentials apply.
func Build(ctx context.Context, e *engine.Engine, name, dockerfile string, progress func(string)) error {
	from := fromLine.FindStringSubmatch(dockerfile)
	if from == nil {
		return errors.New("the Dockerfile has no FROM line")
	}
	base, err := Resolve(ctx, e, from[1], "", progress)
	if err != nil {
		return err
	}

	var archive bytes.Buffer
	dockerfile = fromLine.ReplaceAllLiteralString(dockerfile, "FROM "+base.Ref)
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
