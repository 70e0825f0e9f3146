// Package serviceimage finds, pulls or builds the images of a Compose project, for any runtime.
//
// Each command builds a context again, under a tag of capsize's own. A Dockerfile therefore gets the result of another service's build only
// through an additional context such as "service:base". That needs buildx, and an engine that is newer than Docker 20.10.
package serviceimage

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	goruntime "runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/host/pin"
	"github.com/capsize-dev/capsize/internal/host/subprocess"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagecache"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/text/nodelog"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Prepare gets the images of a project for a runtime, and calls SetImage for each container. Outside containers, it also returns the
// images by node, for [Apply].
func Prepare(ctx context.Context, p *project.Project, runtime string, progress func(string)) (harness.Servers, error) {
	if runtime == harness.ContainerRuntime {
		err := prepareInEngine(ctx, p, progress)
		p.InheritVolumes()
		return nil, err
	}

	for _, c := range p.Containers {
		if !c.Platform.Accepts("linux", goruntime.GOARCH) { // inimage.Check has noted it, and only an image for this machine can run
			c.Platform = project.Platform{}
		}
	}
	servers := harness.Servers{}
	err := forEachImage(ctx, p, progress, func(c *project.Container, name string) (err error) {
		servers[c.Node], err = imagecache.Get(ctx, imagecache.Request{Image: name, Runtime: runtime}, progress)
		return err
	})
	if err != nil {
		return nil, err
	}
	return servers, Apply(p, servers)
}

// Apply calls SetImage for each container, with the images that [Prepare] has returned.
func Apply(p *project.Project, servers harness.Servers) error {
	for _, c := range p.Containers {
		image, err := project.ReadImage(servers[c.Node].Path)
		if err != nil {
			return fmt.Errorf("service %s: %w", c.Service, err)
		}
		c.SetImage(image)
	}
	p.InheritVolumes()
	return nil
}

func prepareInEngine(ctx context.Context, p *project.Project, progress func(string)) error {
	e, err := engine.Open(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = e.Close() }()

	return forEachImage(ctx, p, progress, func(c *project.Container, name string) error {
		// Earlier releases ignored the platform, so an image for another one is better than none.
		pullErr := pullForPlatform(ctx, e, c, progress)
		found, err := images.Resolve(ctx, e, name, "", progress)
		if err != nil {
			return cmp.Or(pullErr, err)
		}
		inspected, err := e.ImageInspect(ctx, found.Ref)
		if err != nil {
			return fmt.Errorf("cannot inspect the image %s: %w", name, err)
		}
		if !c.Platform.Accepts(inspected.Os, inspected.Architecture) {
			c.Unavailable = append(c.Unavailable,
				fmt.Sprintf("platform, because the engine could get %s only for %s/%s", name, inspected.Os, inspected.Architecture))
		}
		if !hasCPUs(e, c.Limits.CPUSet) {
			c.Limits.CPUSet = ""
			c.Unavailable = append(c.Unavailable, "cpuset, because the engine has only "+prose.Counted(e.CPUs, "CPU"))
		}

		// Both types are the same JSON object.
		var config v1.Config
		text, _ := json.Marshal(inspected.Config)
		if err := json.Unmarshal(text, &config); err != nil {
			return fmt.Errorf("cannot read the configuration of the image %s: %w", name, err)
		}
		image := imagecache.Convert(config)
		image.Ref = found.Name
		image.Architecture = inspected.Architecture
		c.SetImage(image)
		return nil
	})
}

var cpuNumber = regexp.MustCompile(`\d+`)

// hasCPUs reports whether an engine has all CPUs of a set such as "0-3,8". It would refuse to create a container with any other.
func hasCPUs(e *engine.Engine, set string) bool {
	return !slices.ContainsFunc(cpuNumber.FindAllString(set, -1), func(text string) bool {
		number, err := strconv.Atoi(text)
		return err != nil || number >= e.CPUs
	})
}

// forEachImage calls get with the name of each container's image, which it builds first if the file says so.
func forEachImage(ctx context.Context, p *project.Project, progress func(string), get func(*project.Container, string) error) (err error) {
	for _, c := range p.Containers {
		name := c.Image
		if c.Build != nil {
			name = builtName(c.Build, c.Platform)
			err = buildOnce(ctx, c, c.Build, progress)
		}
		if err == nil {
			err = get(c, name)
		}
		if explained, ok := errors.AsType[advice.Error](err); ok && errors.As(err, new(images.NotFoundError)) {
			err = explained.Try("run docker pull " + name + ", or correct the image in the Compose file")
		}
		if err != nil {
			return fmt.Errorf("service %s: %w", c.Service, err)
		}
	}
	return nil
}

// pullForPlatform pulls the image of a container that names a platform, unless the engine has it or would choose that platform itself.
func pullForPlatform(ctx context.Context, e *engine.Engine, c *project.Container, progress func(string)) error {
	if c.Platform == (project.Platform{}) || c.Build != nil || imagename.IsArchive(c.Image) {
		return nil
	}
	name := imagename.Mirrored(c.Image)
	local, err := e.ImageInspect(ctx, c.Image)
	if err != nil {
		local, err = e.ImageInspect(ctx, name)
	}
	if err == nil && c.Platform.Accepts(local.Os, local.Architecture) || err != nil && c.Platform.Accepts(e.OS, e.Arch) {
		return nil
	}

	progress(fmt.Sprintf("pulling %s for %s", name, c.Platform))
	return runDocker(ctx, e, fmt.Sprintf("pull %s for %s", name, c.Platform), "", "pull", "--platform", c.Platform.String(), "--", name)
}

// built has the names of the images that this process has built.
var built struct {
	sync.Mutex
	names []string
}

// builtName returns a name of capsize's own, so that the user's image stays as it is.
func builtName(b *project.Build, platform project.Platform) string {
	description, _ := json.Marshal(b) // it has only texts
	return fmt.Sprintf("%s:%.8x", pin.BuiltRepository, sha256.Sum256(append(description, platform.String()...)))
}

// buildOnce builds the image of a container, or one of its bases. It first builds the bases of that.
func buildOnce(ctx context.Context, c *project.Container, b *project.Build, progress func(string)) error {
	for _, key := range slices.Sorted(maps.Keys(b.Bases)) {
		if err := buildOnce(ctx, c, b.Bases[key], progress); err != nil {
			return fmt.Errorf("additional context %s: %w", key, err)
		}
	}

	name := builtName(b, c.Platform)
	built.Lock()
	defer built.Unlock()
	if slices.Contains(built.names, name) {
		return nil
	}

	e, err := engine.Open(ctx)
	if err != nil {
		return fmt.Errorf("its build needs Docker: %w", err)
	}
	defer func() { _ = e.Close() }()
	progress("building the image of " + c.Service)
	if err := runDocker(ctx, e, "build its image", b.Inline, buildArgs(b, c.Platform)...); err != nil {
		return err
	}
	built.names = append(built.names, name)
	return nil
}

func buildArgs(b *project.Build, platform project.Platform) []string {
	args := []string{"build", "--force-rm", "--tag", builtName(b, platform), "--file", b.Dockerfile}
	if b.Inline != "" {
		args[len(args)-1] = "-"
	}
	if b.Target != "" {
		args = append(args, "--target", b.Target)
	}
	if platform != (project.Platform{}) {
		args = append(args, "--platform", platform.String())
	}
	for _, key := range slices.Sorted(maps.Keys(b.Args)) {
		args = append(args, "--build-arg", key+"="+b.Args[key])
	}
	for _, key := range slices.Sorted(maps.Keys(b.Contexts)) {
		args = append(args, "--build-context", key+"="+b.Contexts[key])
	}
	for _, key := range slices.Sorted(maps.Keys(b.Bases)) {
		args = append(args, "--build-context", key+"=docker-image://"+builtName(b.Bases[key], platform))
	}
	return slices.Concat(args, b.Flags, []string{b.Context})
}

// runDocker uses the docker command, because the engine's own API lacks BuildKit, .dockerignore and the user's credentials. purpose
// follows "cannot" in an error.
func runDocker(ctx context.Context, e *engine.Engine, purpose, input string, args ...string) error {
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Env = append(os.Environ(), "DOCKER_HOST="+e.Host, "DOCKER_CONTEXT=")
	cmd.Stdin = strings.NewReader(input)
	defer subprocess.TieToParent(cmd)()
	output, err := cmd.CombinedOutput()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return advice.Error{Err: fmt.Errorf("cannot %s without the docker command", purpose), Do: "install docker, or add it to PATH"}
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		const quotedLines = 8
		return fmt.Errorf("cannot %s: %w\n%s", purpose, err, nodelog.LastLines(string(output), quotedLines))
	}
	return nil
}
