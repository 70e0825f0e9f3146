package project

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/exemption"
)

// Store is a directory or a file that containers mount. Each cluster has its own, so nothing that a container does reaches the user's
// volumes or files. Mounts of one store hold the same pointer.
type Store struct {
	Name string // for messages: that of a volume, or a path
	Kind StoreKind

	// Source is the path of what the store starts as a copy of. If it is empty, the store is an empty directory, or a file
	// with Content.
	Source  string
	Content string
	// Binary replaces a Content that is not text, which JSON would change.
	Binary []byte `json:",omitempty"`
	// IsSpared keeps a store of capsize's own on the [PlainDisk].
	IsSpared bool `json:",omitempty"`
	// Nested has the directories below Source that are stores themselves, relative to it. The copy has them empty.
	Nested []string

	// Mode, UID and GID apply if there is no Source.
	Mode     fs.FileMode
	UID, GID int
}

// Bytes returns the content of a file without a Source.
func (s *Store) Bytes() []byte { return append([]byte(s.Content), s.Binary...) }

// StoreKind says what a [Store] starts with.
type StoreKind string

// The kinds of stores.
const (
	Volume    StoreKind = "volume"    // a directory with the files that the image has at the mount point
	DataDir   StoreKind = "data"      // a Volume in the place of a directory that the server would have created in its own file system
	Directory StoreKind = "directory" // a directory that hides the image's files
	File      StoreKind = "file"
)

// NewVolume returns a store of the kind [Volume].
func NewVolume(name string) *Store { return &Store{Name: name, Kind: Volume, Mode: 0o755} }

// NewDataDir returns a store of the kind [DataDir]. Any user can write to it.
func NewDataDir(name string) *Store { return &Store{Name: name, Kind: DataDir, Mode: fs.ModePerm} }

// Mount puts a store at a path of a container.
type Mount struct {
	Store    *Store
	Target   string
	ReadOnly bool
	NoCopy   bool // a volume does not get the image's files

	isImplied bool // by the image or by "volumes_from", and not declared by the service
	// isOfImage is set for the anonymous volume that a VOLUME of an image creates, also in a container that inherits it.
	isOfImage bool
}

// IsWithin reports whether a clean, slash-separated path is a directory or lies below it.
func IsWithin(name, dir string) bool {
	return name == dir || strings.HasPrefix(name, strings.TrimSuffix(dir, "/")+"/")
}

// MountOf returns the innermost mount that holds a path of the container.
func (c *Container) MountOf(name string) (found Mount, ok bool) {
	for _, m := range c.Mounts {
		if IsWithin(name, m.Target) && len(m.Target) > len(found.Target) {
			found = m
			ok = true
		}
	}
	return found, ok
}

// IsDeclared reports whether the Compose file asks for the mount, so that it may outlast its container.
func (m Mount) IsDeclared() bool { return !m.isOfImage && m.Store.Kind != DataDir }

// AddMount adds a mount, unless something else is mounted at the same path.
func (c *Container) AddMount(added Mount) {
	added.Target = path.Clean(added.Target)
	_, isTmpfs := c.Tmpfs[added.Target]
	if !isTmpfs && !slices.ContainsFunc(c.Mounts, func(m Mount) bool { return m.Target == added.Target }) {
		c.Mounts = append(c.Mounts, added)
	}
}

// writes reports whether a container can change a store.
func (c *Container) writes(store *Store) bool {
	return slices.ContainsFunc(c.Mounts, func(m Mount) bool { return m.Store == store && !m.ReadOnly })
}

// DiskOf returns the disk that holds a store: that of the only member that can write to it, or else [SharedDisk] or [PlainDisk]. Members
// that do not lose power do not count, so a test that mounts a server's data leaves it on that server's disk.
func (p *Project) DiskOf(store *Store) string {
	disk := PlainDisk
	for _, c := range p.Containers {
		if !c.IsMember || !c.writes(store) || store.IsSpared || c.SparedBy.Has(exemption.Kill) {
			continue
		}
		if disk != PlainDisk {
			return SharedDisk
		}
		disk = c.Node
	}
	return disk
}

// SharedMounts returns the directories and files of a container that are on the [SharedDisk], and that it can write.
func (p *Project) SharedMounts(c *Container) []Mount {
	return slices.DeleteFunc(slices.Clone(c.Mounts), func(m Mount) bool { return m.ReadOnly || p.DiskOf(m.Store) != SharedDisk })
}

// Sharers returns the members that can write to the [SharedDisk]. A nil project has none.
func (p *Project) Sharers() (nodes []string) {
	if p == nil {
		return nil
	}
	for _, c := range p.Containers {
		if c.IsMember && !c.SparedBy.Has(exemption.Kill) && len(p.SharedMounts(c)) > 0 {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}

// OnDisk returns the directories of a container that are on its node's disk.
func (p *Project) OnDisk(c *Container) []string { return p.writableDirs(c, c.Node) }

// Shared returns the directories of a member that another member can write too.
func (p *Project) Shared(c *Container) []string { return p.writableDirs(c, SharedDisk) }

func (p *Project) writableDirs(c *Container, disk string) (dirs []string) {
	for _, m := range c.Mounts {
		if m.Store.Kind != File && !m.ReadOnly && p.DiskOf(m.Store) == disk {
			dirs = append(dirs, m.Target)
		}
	}
	slices.Sort(dirs)
	return dirs
}

// AddDataDir puts a directory of a container on its node's disk. A directory in a mount stays there, because a new mount would hide its
// contents. The exception is a member that [Project.CanSeparate] the directory, which gets its own copy.
func (p *Project) AddDataDir(c *Container, dir string) {
	outer, isMounted := c.MountOf(dir)
	switch {
	case !isMounted:
		c.AddMount(Mount{Store: NewDataDir(dir), Target: dir})
	case !p.CanSeparate(c, dir):
	case outer.Target == dir:
		own := *outer.Store
		c.Mounts[slices.Index(c.Mounts, outer)].Store = &own
	default:
		own, _ := outer.copyOfPart(dir)
		c.AddMount(own)
	}
}

// CanSeparate reports whether a member can have its own copy of a directory that it shares with other members. It cannot if a job or
// another service that is left alone may write there, because the copy would lack those files.
func (p *Project) CanSeparate(c *Container, dir string) bool {
	outer, _ := c.MountOf(dir)
	supplies := func(other *Container) bool { return !other.IsMember && other.writes(outer.Store) }
	if !slices.Contains(p.Shared(c), outer.Target) || slices.ContainsFunc(p.Containers, supplies) {
		return false
	}
	_, canCopy := outer.copyOfPart(dir)
	return canCopy
}

// copyOfPart returns the mount of a new store that starts like a directory in this mount. It returns false if the path leads through a
// file or a link. A link has another meaning on this machine than in the container, and may leave the repository.
func (m Mount) copyOfPart(dir string) (Mount, bool) {
	part := Mount{Store: NewDataDir(dir), Target: dir, NoCopy: m.NoCopy || m.Store.Kind == Directory}
	source := m.Store.Source
	if source == "" {
		return part, true
	}

	for name := range strings.SplitSeq(strings.TrimPrefix(dir, m.Target), "/") {
		source = filepath.Join(source, name)
		info, err := os.Lstat(source)
		if errors.Is(err, fs.ErrNotExist) {
			return part, true
		}
		if err != nil || !info.IsDir() {
			return Mount{}, false
		}
	}
	part.Store = &Store{Name: dir, Kind: Directory, Source: source}
	return part, true
}

// maxRead is how many bytes of a file [Container.ReadFile] returns.
const maxRead = 1 << 20

// ReadFile returns a file that the container starts with because the project mounts it, or "".
func (c *Container) ReadFile(name string) string {
	name = path.Clean(name)
	m, isMounted := c.MountOf(name)
	switch {
	case !isMounted:
		return ""
	case m.Store.Source == "":
		return m.Store.Content
	}

	// A link in the directory must not lead to another file of this machine.
	dir, relative := m.Store.Source, "."+strings.TrimPrefix(name, m.Target)
	if m.Store.Kind == File {
		dir, relative = filepath.Split(m.Store.Source)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return ""
	}
	defer func() { _ = root.Close() }()
	if info, err := root.Stat(relative); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	file, err := root.Open(relative)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	text, _ := io.ReadAll(io.LimitReader(file, maxRead)) // a part is as good as nothing
	return string(text)
}

// MakeSourcesRelative makes the Source of each store relative to the working directory.
func (p *Project) MakeSourcesRelative() {
	here, _ := os.Getwd() // without it, the paths stay as they are
	for _, c := range p.Containers {
		for _, m := range c.Mounts {
			if relative, err := filepath.Rel(here, m.Store.Source); err == nil && filepath.IsAbs(m.Store.Source) {
				m.Store.Source = "./" + relative
			}
		}
	}
}
