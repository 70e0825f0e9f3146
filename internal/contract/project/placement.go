package project

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// These stand for a node's name in the [Place] of a store that belongs to no single node. No node's name has a dot.
const (
	// SharedDisk has the stores that several members can write. It loses power when all those members have, and has no other faults.
	SharedDisk = ".shared"
	// PlainDisk has the stores that no member can write. It has no faults.
	PlainDisk = ".plain"
)

// Place is a directory or a file at the top of a disk.
type Place struct{ Disk, Name string }

// Placement says where the stores of a cluster are. The zero value has none.
//
// A node has one disk, but its container may keep data in several directories. Each of them is then a [Store] at the top of the disk. No
// server sees that level, so none can replace the source of a mount with a link.
type Placement struct {
	Mounts map[string][]Mount // by node; a node without an entry has its whole disk at its data directory
	Places map[*Store]Place
}

// AddProject places the stores of a project.
func (s *Placement) AddProject(p *Project) {
	for _, c := range p.Containers {
		s.add(c.Node, c.Mounts, p.DiskOf)
	}
}

// ImageDirs are the directories on the disk of a node that runs an image outside a project.
type ImageDirs struct {
	Data    string   // the target's data directory
	NoCopy  bool     // Data does not get the image's files
	Volumes []string // that the image declares
	Named   []string // by the plan
}

// AddImage places the directories of a node on its disk, unless Data is the only one.
func (s *Placement) AddImage(node string, dirs ImageDirs) {
	data := NewVolume(dirs.Data)
	data.Mode = fs.ModePerm | fs.ModeSticky // like the disk itself
	c := Container{Mounts: []Mount{{Store: data, Target: path.Clean(dirs.Data), NoCopy: dirs.NoCopy}}}
	c.AddVolumes(dirs.Volumes)
	for _, dir := range dirs.Named {
		c.AddMount(Mount{Store: NewDataDir(dir), Target: dir})
	}
	if len(c.Mounts) > 1 {
		s.add(node, c.Mounts, func(*Store) string { return node })
	}
}

// add gives each new store a name that reports of damaged files can show.
func (s *Placement) add(node string, mounts []Mount, diskOf func(*Store) string) {
	if s.Mounts == nil {
		s.Mounts = map[string][]Mount{}
		s.Places = map[*Store]Place{}
	}
	s.Mounts[node] = mounts

	for _, m := range mounts {
		if _, isPlaced := s.Places[m.Store]; isPlaced {
			continue
		}
		base := strings.ReplaceAll(strings.Trim(m.Target, "/"), "/", "-")
		place := Place{diskOf(m.Store), base}
		for n := 2; s.isTaken(place); n++ {
			place.Name = base + "-" + strconv.Itoa(n)
		}
		s.Places[m.Store] = place
	}
}

func (s *Placement) isTaken(place Place) bool {
	return slices.Contains(slices.Collect(maps.Values(s.Places)), place)
}

// OnDisk returns the paths in a node's containers that lead to stores on its own disk.
func (s *Placement) OnDisk(node string) (dirs []string) {
	for _, m := range s.Mounts[node] {
		if s.Places[m.Store].Disk == node {
			dirs = append(dirs, m.Target)
		}
	}
	return dirs
}

// ConfigFiles returns the configuration files on a node's disk, relative to its top: the files that the node mounts, and some that are
// relative to its data directory.
func (s *Placement) ConfigFiles(node, data string, inData []string) (names []string) {
	mounts, hasStores := s.Mounts[node]
	if !hasStores {
		return inData
	}
	for _, m := range mounts {
		top := s.Places[m.Store].Name
		if m.Store.Kind == File {
			names = append(names, top)
		}
		if m.Target == path.Clean(data) {
			for _, name := range inData {
				names = append(names, path.Join(top, name))
			}
		}
	}
	return names
}
