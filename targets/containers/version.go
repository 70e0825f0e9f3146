package containers

import (
	"context"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/runtimes/gobuild"
	"github.com/capsize-dev/capsize/internal/simulation/lockstep"
	"github.com/capsize-dev/capsize/internal/simulation/virtualtime"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// versionQuery matches what can follow the @ in a target's name. 3.5 means the newest 3.5.x.
var versionQuery = regexp.MustCompile(`^(latest|v?\d+\.\d+(\.\d+(-[\w.-]{1,60})?)?)$`)

// resolveTimeout limits the lookup of a version such as latest.
const resolveTimeout = time.Minute

// imageTag matches the tag of an image.
var imageTag = regexp.MustCompile(`^\w[\w.-]{0,127}$`)

// AtVersion returns the target for another version of its server: a version of its Package if it has one, and otherwise a tag of its image.
func (t Target) AtVersion(version string) (harness.Target, error) {
	if t.Package == "" {
		return t.atTag(version)
	}
	if !versionQuery.MatchString(version) {
		return nil, advice.Refuse("invalid version %q for %s", version, t.Title).
			Try("write " + t.Title + "@" + t.imageVersion() + " or " + t.Title + "@latest")
	}
	if version != "latest" {
		version = "v" + strings.TrimPrefix(version, "v")
	}

	if !virtualtime.IsChild() { // whose parent has built the server
		ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
		defer cancel()
		var err error
		if version, err = gobuild.Resolve(ctx, t.Package, version); err != nil {
			return nil, err
		}
	}
	t.version = strings.TrimPrefix(version, "v")
	t.Spec.SelectedVersion = t.version
	return t, nil
}

// atTag returns the target for another tag of its image.
func (t Target) atTag(tag string) (harness.Target, error) {
	if !strings.Contains(path.Base(t.Spec.Image), ":") || strings.Contains(t.Spec.Image, "@") {
		return nil, advice.Refuse("%s does not support @VERSION", t.Title).
			Tryf("remove @%s, and choose an image of that version with %s", tag, remedy.Set("image"))
	}
	if !imageTag.MatchString(tag) {
		return nil, advice.Refuse("invalid version %q for %s: must be a tag of its image", tag, t.Title).
			Try("write " + t.Title + "@" + t.imageVersion())
	}
	t.version = tag
	t.Spec.SelectedVersion = tag
	t.needsImage = true
	return t, nil
}

// splitImage splits the Spec's image into the version in its tag, and everything before that.
func (t Target) splitImage() (prefix, version string) {
	version = t.Spec.Image[strings.LastIndexByte(t.Spec.Image, ':')+1:]
	if t.Package != "" {
		version = strings.TrimPrefix(version, "v")
	}
	return strings.TrimSuffix(t.Spec.Image, version), version
}

func (t Target) imageVersion() string {
	_, version := t.splitImage()
	return version
}

// Build compiles the server from its module for the simulation runtime, and for the native runtime if a version is selected. Otherwise those
// runtimes run the installed server, or the image if there is none or a version is selected.
func (t Target) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	isSimulated := runtime == harness.VirtualRuntime
	switch {
	case !isSimulated && runtime != harness.NativeRuntime:
		return nil, nil
	case t.Package != "" && (isSimulated || t.version != ""):
		return t.buildFromSource(ctx, runtime, progress)
	case t.needsImage || !isSimulated && !t.Native:
		return t.BuildImage(ctx, "", runtime, progress)
	}

	installed, missing := t.findInstalled()
	if missing != nil {
		return t.imageInstead(ctx, missing, runtime, progress)
	}
	if !isSimulated {
		return nil, nil
	}
	server, err := lockstep.Supervised(harness.Executable{}, installed)
	return harness.Servers{"": server}, err
}

func (t Target) buildFromSource(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	version := t.version
	if version == "" {
		version = t.imageVersion()
	}
	server, err := gobuild.Build(ctx, gobuild.Request{
		Command: gorun.Command{Package: []string{t.Package + "@v" + version}},
		Name:    t.Spec.Processes(nodes.Member{Name: "n1", Names: []string{"n1"}})[0].Command[0],
		Runtime: runtime,
	}, progress)
	if err == nil && server.Supervision != nil {
		server, err = lockstep.Supervised(server, harness.Supervision{Program: server.Path, SearchPath: filepath.Dir(server.Path), Shown: []string{server.Path}})
	}
	if err != nil {
		return nil, err
	}
	return harness.Servers{"": server}, nil
}

// selectImage makes env select the image of the target's version, if it has one.
func (t Target) selectImage(env *harness.Env, role string) error {
	inContainers := env.Runtime == "" || env.Runtime == harness.ContainerRuntime
	switch {
	case t.version == "" || !inContainers:
		return nil
	case env.Image != "":
		option := imageOption(role)
		return advice.Refuse("%s and %s both select the server's version", t.Name(), option).Tryf("remove @%s or %s", t.version, option)
	}
	prefix, _ := t.splitImage()
	env.Image = prefix + t.version
	return nil
}
