package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

// storeKey identifies a store that several containers may mount.
type storeKey struct {
	isVolume bool
	path     string // slash-separated: that of a bind mount's source, or the name of a volume and its subpath
}

func (c *converter) addMounts(container *project.Container, s types.ServiceConfig) error {
	container.Tmpfs = map[string]string{}
	for _, entry := range s.Tmpfs {
		dir, options, _ := strings.Cut(entry, ":")
		container.Tmpfs[path.Clean(dir)] = options
	}
	for _, v := range s.Volumes {
		if err := c.addVolume(container, v); err != nil {
			return err
		}
	}

	for _, reference := range s.Configs {
		object := types.FileObjectConfig(c.parsed.Configs[reference.Source])
		target := path.Join("/", cmp.Or(reference.Target, reference.Source))
		if err := c.addFileObject(container, object, types.FileReferenceConfig(reference), target); err != nil {
			return fmt.Errorf("config %s: %w", reference.Source, err)
		}
	}
	for _, reference := range s.Secrets {
		object := types.FileObjectConfig(c.parsed.Secrets[reference.Source])
		if err := c.addFileObject(container, object, types.FileReferenceConfig(reference), secretTarget(reference)); err != nil {
			return fmt.Errorf("secret %s: %w", reference.Source, err)
		}
	}
	return nil
}

func secretTarget(reference types.ServiceSecretConfig) string {
	if path.IsAbs(reference.Target) {
		return reference.Target
	}
	return path.Join("/run/secrets", cmp.Or(reference.Target, reference.Source))
}

func (c *converter) addVolume(container *project.Container, v types.ServiceVolumeConfig) (err error) {
	if driveLetterOf(v) != nil { // checkKeys notes it
		return nil
	}
	mount := project.Mount{Target: path.Join("/", v.Target), ReadOnly: v.ReadOnly}
	options := cmp.Or(v.Volume, &types.ServiceVolumeVolume{})
	switch {
	case v.Type == types.VolumeTypeTmpfs:
		container.Tmpfs[mount.Target] = tmpfsOptions(v.Tmpfs)
		return nil
	case v.Type == types.VolumeTypeBind:
		if mount.Store, err = c.copyOf(v.Source); err != nil {
			return err
		}
	case v.Source == "":
		mount.Store = project.NewVolume(mount.Target)
	default:
		key := storeKey{isVolume: true, path: path.Join(v.Source, path.Join("/", options.Subpath))}
		c.stores[key] = cmp.Or(c.stores[key], project.NewVolume(key.path))
		mount.Store = c.stores[key]
		if filepath.IsAbs(v.Source) { // it replaces a directory of the host, whose owner may be any user
			mount.Store.Mode = fs.ModePerm
		}
	}
	mount.NoCopy = options.NoCopy
	container.Mounts = append(container.Mounts, mount)
	return nil
}

// drivePath matches a path that begins with a Windows drive.
var drivePath = regexp.MustCompile(`^(\pL):(/.*)`)

// driveLetter is the short syntax for a volume whose name is one letter. On every system, Compose reads "a:/data" as a Windows path, and
// Docker then refuses the mount because its target is not absolute.
type driveLetter struct{ name, target string }

// driveLetterOf returns nil for any other mount.
func driveLetterOf(v types.ServiceVolumeConfig) *driveLetter {
	parts := drivePath.FindStringSubmatch(cmp.Or(v.Source, v.Target))
	if parts == nil || path.IsAbs(v.Target) {
		return nil
	}
	return &driveLetter{name: parts[1], target: parts[2]}
}

func (d driveLetter) String() string { return d.name + ":" + d.target }

func (d driveLetter) advice() string {
	return fmt.Sprintf(`Compose reads "%s" as a Windows path, and cannot mount it; give the volume a longer name, `+
		"or write {type: volume, source: %s, target: %s}", d, d.name, d.target)
}

func tmpfsOptions(tmpfs *types.ServiceVolumeTmpfs) string {
	var options []string
	if tmpfs != nil && tmpfs.Size > 0 {
		options = append(options, fmt.Sprint("size=", int64(tmpfs.Size)))
	}
	if tmpfs != nil && tmpfs.Mode != 0 {
		options = append(options, fmt.Sprintf("mode=%o", tmpfs.Mode))
	}
	return strings.Join(options, ",")
}

// copyOf returns the store that replaces a path of this machine. As in Compose, a path that does not exist is an empty directory.
func (c *converter) copyOf(source string) (*project.Store, error) {
	real, err := c.repo.resolve(source)
	if err != nil {
		return nil, err
	}
	key := storeKey{path: filepath.ToSlash(real)}
	if known := c.stores[key]; known != nil {
		return known, nil
	}

	store := &project.Store{Name: shortPath(source), Kind: project.Directory, Mode: 0o755}
	c.stores[key] = store
	info, err := os.Stat(real)
	if err == nil && info.IsDir() {
		_, err = os.ReadDir(real)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case errors.Is(err, fs.ErrPermission): // the user's own cluster has left its data there
		c.Notes = append(c.Notes, store.Name+" is not readable, so it starts empty")
	case err != nil:
		return nil, err
	case info.IsDir():
		store.Source = real
	default:
		store.Source = real
		store.Kind = project.File
	}
	return store, nil
}

// addFileObject mounts a config or a secret. As in Compose, one that is a file keeps the owner and the mode of that file.
func (c *converter) addFileObject(to *project.Container, object types.FileObjectConfig, reference types.FileReferenceConfig, target string) (err error) {
	mount := project.Mount{Target: target, ReadOnly: true}
	if object.File != "" {
		if _, err := os.Stat(object.File); err != nil {
			return fmt.Errorf("cannot read %s: %w", shortPath(object.File), errors.Unwrap(err))
		}
		mount.Store, err = c.copyOf(object.File)
	} else {
		content := cmp.Or(object.Content, c.parsed.Environment[object.Environment])
		if err := c.budget.spend(c.Files[0], extentOf(content)); err != nil {
			return err
		}
		mount.Store, err = inlineFile(content, reference)
	}
	to.Mounts = append(to.Mounts, mount)
	return err
}

func inlineFile(content string, reference types.FileReferenceConfig) (*project.Store, error) {
	store := &project.Store{Name: reference.Source, Kind: project.File, Content: content, Mode: 0o444}
	if reference.Mode != nil {
		store.Mode = fs.FileMode(*reference.Mode)
	}
	var uidErr, gidErr error
	store.UID, uidErr = strconv.Atoi(cmp.Or(reference.UID, "0"))
	store.GID, gidErr = strconv.Atoi(cmp.Or(reference.GID, "0"))
	if uidErr != nil || gidErr != nil {
		return nil, errors.New("uid and gid must be numbers")
	}
	return store, nil
}

// addVolumesFrom gives containers the mounts that the file declares for the services in their "volumes_from".
func (c *converter) addVolumesFrom() {
	for _, container := range c.Containers {
		for _, entry := range c.parsed.Services[container.Service].VolumesFrom {
			service, access, _ := strings.Cut(entry, ":")
			container.VolumesFrom = append(container.VolumesFrom, project.VolumeSource{Service: service, ReadOnly: access == "ro"})
		}
	}
	c.InheritVolumes()
}

// mountNestedStores keeps a directory that is mounted by itself visible in the mounts of the directories above it. For example, a job
// may write to ./certs what a server reads from ./certs/node1. The two stay separate stores, so that each can be on another disk.
func (c *converter) mountNestedStores() {
	keys := slices.SortedFunc(maps.Keys(c.stores), func(a, b storeKey) int { return strings.Compare(a.path, b.path) })
	for _, outer := range keys {
		for _, inner := range keys {
			relative, isBelow := strings.CutPrefix(inner.path, outer.path+"/")
			if isBelow && inner.isVolume == outer.isVolume && c.stores[inner].Kind != project.File {
				c.mountNested(c.stores[outer], c.stores[inner], relative)
			}
		}
	}
}

func (c *converter) mountNested(outer, inner *project.Store, relative string) {
	outer.Nested = append(outer.Nested, relative)
	for _, container := range c.Containers {
		for _, m := range container.Mounts {
			// Docker cannot create a missing mount point in a read-only mount.
			if m.Store == outer && (!m.ReadOnly || inner.Source != "") {
				container.AddMount(project.Mount{Store: inner, Target: path.Join(m.Target, relative), ReadOnly: m.ReadOnly})
			}
		}
	}
}
