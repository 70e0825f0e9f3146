// Package indocker reruns a command in a Linux container, for a host that has Docker but cannot run nodes itself.
//
// [Run] is the host's side. The container has the project at its own path, so every path that the command prints or stores also holds on the
// host. Its first process is capsize, in which [Enter] prepares the container as root, and then runs the command as the host's user.
//
// Nodes need namespaces and mounts, so the container has no seccomp, AppArmor or SELinux profile, and its /proc is not masked. It also
// gets /dev/fuse for the disk faults, and Docker's socket for the containers of datastores and Compose projects. A command in it can
// therefore control the engine's machine, which is why capsize never uses the container unless the user asks for it.
//
// The container can write to the project, to the directories of [Request].Paths, to the local modules that go.mod substitutes, to the
// trust store and to Go's module cache. Other files of the host are missing, even if a plan names them. The home directory is a volume,
// so installed tools and build caches outlive the container.
package indocker

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/api/types/mount"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/engine"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/internal/runtimes/images"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Paths in the container. Nodes can see neither the home directory nor the socket.
const (
	Executable = "/usr/local/bin/capsize"
	homeDir    = "/home/.capsize"
	socketPath = "/var/run/docker.sock"
)

// The device numbers of /dev/fuse.
const fuseMajor, fuseMinor = 10, 229

const flag = "--" + cmdline.InDockerFlag

// Request is a command to run in a container.
type Request struct {
	Image   string   // the image to which capsize is added; "" for that of Go
	Command []string // with its program, such as [Executable]
	Paths   []string // files and directories that the command may read or create, besides those of the project
	Program string   // what the user types to run capsize in the container
}

// Run runs a command with this process's standard streams, and returns its exit code. It passes on interrupts. The container is removed
// however this process ends.
func Run(ctx context.Context, c *console.Console, r Request) (exit int, err error) {
	if runtime.GOOS == "windows" {
		return 0, advice.Refuse("%s keeps the paths of your files, which a Linux container cannot do on Windows", flag).Tryf("%s", remedy.UseLinux())
	}
	e, err := engine.Open(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { _ = e.Close() }()
	if e.Container != "" {
		return 0, advice.Refuse("%s cannot share your files, because capsize already runs in a container of this Docker engine", flag).
			Tryf("remove %s, and give that container the options that %s names", flag, cmdline.New("doctor"))
	}

	w, err := findWorkspace(ctx, r.Paths)
	if err != nil {
		return 0, err
	}
	options, err := describeContainer(ctx, e, w, r)
	if err != nil {
		return 0, err
	}
	c.Note(flag + " runs this command in a container without seccomp, AppArmor, SELinux or a masked /proc. It can use /dev/fuse, Docker and your " +
		"environment variables, and change " + prose.And(append([]string{"the caches", "your trusted plans"}, w.shared...)) + ".")

	options.Config.Image, err = buildImage(ctx, e, r.Image, func(step string) { fmt.Fprintln(c.Stderr, step) })
	if err != nil {
		return 0, err
	}
	options.Config.Tty = console.IsTerminal(os.Stdin) && console.IsTerminal(c.Stdout) && console.IsTerminal(c.Stderr) && isForeground()
	return runContainer(ctx, e, c, options)
}

func describeContainer(ctx context.Context, e *engine.Engine, w workspace, r Request) (client.ContainerCreateOptions, error) {
	described, err := e.Info(ctx, client.InfoOptions{})
	if err != nil {
		return client.ContainerCreateOptions{}, fmt.Errorf("cannot examine Docker: %w", err)
	}
	isDesktop := described.Info.OperatingSystem == "Docker Desktop"
	isRootless := slices.Contains(described.Info.SecurityOptions, "name=rootless")

	// The source of a mount is a path on the engine's machine, which may be a virtual one.
	socket, isUnix := strings.CutPrefix(e.Host, "unix://")
	if !isUnix || isDesktop || runtime.GOOS != "linux" {
		socket = socketPath
	}

	var user account // a rootless engine maps the container's root to the host's user
	if !isRootless {
		user = account{UID: os.Getuid(), GID: os.Getgid()}
		user.Groups, _ = os.Getgroups() // most projects need none
	}
	encoded, err := json.Marshal(user)
	if err != nil {
		return client.ContainerCreateOptions{}, err
	}

	mounts := []mount.Mount{
		{Type: mount.TypeVolume, Source: fmt.Sprint("capsize-home-", os.Getuid()), Target: homeDir},
		{Type: mount.TypeBind, Source: socket, Target: socketPath},
	}
	for _, path := range w.mounted() {
		mounts = append(mounts, mount.Mount{Type: mount.TypeBind, Source: path, Target: path})
	}

	return client.ContainerCreateOptions{
		Config: &container.Config{
			Entrypoint: []string{Executable}, Cmd: r.Command, WorkingDir: w.dir, User: "0:0",
			Env:       append(w.environ(os.Environ()), accountVariable+"="+string(encoded), cmdline.HostProgramVariable+"="+r.Program),
			OpenStdin: true, StdinOnce: true, AttachStdin: true, AttachStdout: true, AttachStderr: true,
			Labels: map[string]string{"capsize.directory": w.dir},
		},
		HostConfig: &container.HostConfig{
			Mounts: mounts, AutoRemove: true, LogConfig: container.LogConfig{Type: "none"},
			SecurityOpt: []string{"seccomp=unconfined", "apparmor=unconfined", "label=disable"},
			MaskedPaths: []string{}, ReadonlyPaths: []string{}, // empty, because nil means the defaults
			Resources: container.Resources{DeviceCgroupRules: []string{fmt.Sprintf("c %d:%d rwm", fuseMajor, fuseMinor)}},
		},
	}, nil
}

// clientImage has the docker command, which builds the images of a Compose project.
const clientImage = "docker:28-cli"

// recipe has the label with which package images removes an image that has become old.
const recipe = `FROM %s
COPY --from=` + clientImage + ` /usr/local/ /usr/local/
COPY --from=%s /capsize ` + Executable + `
LABEL ` + imagename.Label + `=` + imagename.SandboxKind + `
`

// buildImage returns an image that adds this program to another, and builds it if the engine lacks it.
func buildImage(ctx context.Context, e *engine.Engine, base string, progress func(string)) (name string, err error) {
	if base == "" {
		release, _, _ := strings.Cut(strings.ReplaceAll(runtime.Version(), "-", " "), " ") // without experiments
		base = "golang:" + strings.TrimPrefix(release, "go")
	}
	found, err := images.Resolve(ctx, e, base, "", progress)
	if err != nil {
		return "", explainMissingImage(err)
	}
	self, err := images.Self(ctx, e, progress)
	if err != nil {
		return "", err
	}

	dockerfile := fmt.Sprintf(recipe, found.Ref, self)
	name = fmt.Sprintf("capsize-in-docker:%.6x", sha256.Sum256([]byte(dockerfile+found.Digest)))
	if _, exists, err := images.Find(ctx, e, name); exists || err != nil {
		return name, err
	}
	return name, explainMissingImage(images.Build(ctx, e, name, dockerfile, progress))
}

// explainMissingImage replaces advice about --image, which chooses the image of a server.
func explainMissingImage(err error) error {
	missing, isMissing := errors.AsType[images.NotFoundError](err)
	if explained, hasAdvice := errors.AsType[advice.Error](err); isMissing && hasAdvice {
		return explained.Tryf("%s needs this image: check its name, and run docker pull %s with network access", flag, missing.Image)
	}
	return err
}
