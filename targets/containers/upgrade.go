package containers

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/runtimes/imagename"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// upgrading is a [Target] whose nodes can be upgraded.
type upgrading struct {
	old, next Target
	version   string
}

// imageName matches what --upgrade-to accepts as a whole image.
var imageName = regexp.MustCompile(`^\w[\w.-]*[:/][\w.:/@-]{1,250}$`)

// WithUpgrade returns the target with an upgrade to a version as in NAME@VERSION, or to an image such as redis:8.2. The result also
// has the method Role.
func (t Target) WithUpgrade(version string) (harness.Target, error) {
	if imageName.MatchString(version) || imagename.IsArchive(version) {
		next := t
		next.Spec.Image = version
		next.Spec.SelectedVersion = ""
		next.version = ""
		next.Package = ""
		next.needsImage = true
		next.Virtual = t.Virtual || t.Package != ""
		return upgrading{t, next, version}, nil
	}

	if t.Package != "" && !versionQuery.MatchString(version) || t.Package == "" && !imageTag.MatchString(version) {
		return nil, advice.Refuse("cannot upgrade %s: invalid version %q", t.Title, version).
			Try("upgrade to a version such as " + t.imageVersion() + ", or to an image such as " + t.Spec.Image)
	}
	selected, err := t.AtVersion(version)
	if err != nil {
		return nil, fmt.Errorf("cannot upgrade %s: %w", t.Title, err)
	}
	next := selected.(Target)
	if next.version == t.version {
		return nil, t.sameVersion()
	}
	return upgrading{t, next, next.version}, nil
}

func (t Target) sameVersion() error {
	return advice.Refuse("cannot upgrade %s to the version that it starts with", t.Name()).
		Try("start with an older version, or test restarts with the fault stop")
}

// changesNothing reports whether the runtime would start with the new version. That of an installed server is not known.
func (u upgrading) changesNothing(env harness.Env) bool {
	if env.Image != "" {
		return env.Image == u.version
	}
	isDefault := u.version == u.old.imageVersion() || u.version == u.old.Spec.Image
	return isDefault && u.old.version == "" && env.Runtime != harness.NativeRuntime
}

func (u upgrading) Name() string { return u.old.Name() }

// About lists only the runtimes that can run both versions.
func (u upgrading) About() harness.About {
	about := u.old.About()
	possible := u.next.About().Runtimes
	about.Runtimes = slices.DeleteFunc(about.Runtimes, func(runtime string) bool { return !slices.Contains(possible, runtime) })
	about.Upgrades = []harness.Upgrade{{From: u.old.version, To: u.version}}
	return about
}

func (u upgrading) Installed() error { return cmp.Or(u.old.Installed(), u.next.Installed()) }

func (u upgrading) Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) {
	old, err := u.old.Build(ctx, runtime, progress)
	if err != nil {
		return nil, err
	}
	return u.addNext(ctx, old, runtime, progress)
}

func (u upgrading) BuildImage(ctx context.Context, image, runtime string, progress func(string)) (harness.Servers, error) {
	old, err := u.old.BuildImage(ctx, image, runtime, progress)
	if err != nil {
		return nil, err
	}
	return u.addNext(ctx, old, runtime, progress)
}

func (u upgrading) addNext(ctx context.Context, old harness.Servers, runtime string, progress func(string)) (harness.Servers, error) {
	next, err := u.next.Build(ctx, runtime, func(detail string) { progress("new version: " + detail) })
	if err != nil {
		return nil, err
	}
	return old.WithUpgrade(next), nil
}

// Role is [Target.Role] for both versions.
func (u upgrading) Role(name string, nodeNames []string, env harness.Env) (nodes.Role, error) {
	both, err := u.combine(name, env)
	if err != nil {
		return nodes.Role{}, err
	}
	return both.Role(name, nodeNames, env)
}

func (u upgrading) Start(ctx context.Context, env harness.Env) (harness.Cluster, error) {
	both, err := u.combine("", env)
	if err != nil {
		return nil, err
	}
	return both.Start(ctx, env)
}

// combine returns the old target with a Spec that also has the new version, for the runtime of env.
func (u upgrading) combine(role string, env harness.Env) (Target, error) {
	if u.changesNothing(env) {
		return Target{}, u.old.sameVersion()
	}
	server := env.Servers[record.UpgradedServer(role)]
	env.Servers = harness.Servers{role: server}
	env.Image = "" // it selects the old version
	next, err := u.next.Role(role, nil, env)
	if err != nil {
		return Target{}, err
	}

	next.Spec.Image = cmp.Or(next.Image, next.Spec.Image)
	if env.Runtime == harness.NativeRuntime && server.Path != "" && server.Image == "" {
		next.Spec.Shown = append(slices.Clone(next.Spec.Shown), server.Path)
	}
	both := u.old
	both.Spec = both.Spec.WithUpgrade(u.version, next.Spec)
	return both, nil
}

// fetchUpgradeImage finds or pulls the image of a role's new version, so that no pull delays an upgrade during the load.
func (d *docker) fetchUpgradeImage(ctx context.Context, role nodes.Role, versions map[string]string) (err error) {
	wanted := image{name: role.Spec.UpgradeImage}
	if _, found := d.images[wanted]; found || role.Spec.UpgradeTo == "" {
		return nil
	}

	found := map[string]string{}
	if d.images[wanted], err = d.fetchImage(ctx, role.Spec, wanted.name, "", found); err != nil {
		// The advice of the error itself is about --image, which selects the old version.
		cause, _, _ := strings.Cut(err.Error(), "\n")
		return advice.Error{
			Err: fmt.Errorf("cannot get the image of the new version: %s", cause),
			Do:  "build or pull " + wanted.name + ", or upgrade to another version",
		}
	}
	maps.Copy(versions, found)
	return nil
}
