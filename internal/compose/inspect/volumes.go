package inspect

import (
	"fmt"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file finds the data that a project does not keep. No fault shows that, because a restart keeps the container and its volumes.

// exposedData is a data directory that no volume of the Compose file holds.
type exposedData struct {
	dir string
	// stray is the mount that was probably meant to hold it, or the zero value.
	stray project.Mount
	// isAnonymous is set if it is in a volume that the image declares.
	isAnonymous bool
}

// exposedDataOf returns the data directories of a container that deserve a note. An anonymous volume without a stray one does not,
// because such a project is meant to be thrown away.
func exposedDataOf(c *project.Container, dirs []string, isDatastore bool) (all []exposedData) {
	for _, dir := range dirs {
		holder, isMounted := c.MountOf(dir)
		if isMounted && holder.IsDeclared() {
			continue
		}
		data := exposedData{dir: dir, isAnonymous: isMounted && holder.Store.Kind != project.DataDir}
		data.stray = strayMount(c, dir)
		if data.stray.Store != nil || isDatastore && !data.isAnonymous {
			all = append(all, data)
		}
	}
	return all
}

// strayMount returns a declared mount that could hold data, but has none of a directory. It prefers one above that directory.
func strayMount(c *project.Container, dir string) (stray project.Mount) {
	for _, m := range c.Mounts {
		suppliesFiles := m.Store.Kind == project.File || m.Store.Source != "" // such as a configuration, or scripts
		switch {
		case !m.IsDeclared() || m.ReadOnly || project.IsWithin(m.Target, dir):
		case project.IsWithin(dir, m.Target):
			return m
		case !suppliesFiles && stray.Store == nil:
			stray = m
		}
	}
	return stray
}

// describe returns a note about the nodes that have this problem.
func (d exposedData) describe(nodes []string) string {
	subject := "the data of " + prose.And(nodes)
	if d.stray.Store == nil {
		return subject + " is in no volume, so Compose loses it when it recreates a container"
	}
	place := "is in no volume"
	if d.isAnonymous {
		place = "is in an anonymous volume of the image"
	}
	return fmt.Sprintf(`the volume at %s does not hold %s: %s %s, so "docker compose down" loses it; mount a volume at %s`,
		d.stray.Target, subject, d.dir, place, d.dir)
}

// describeExposed returns one note for the members that have the same problem.
func describeExposed(members []string, exposed func(node string) []exposedData) (notes []string) {
	var problems []exposedData
	nodesWith := map[string][]string{}
	for _, node := range members {
		all := exposed(node)
		if len(all) == 0 {
			continue
		}
		problem := all[0].describe(nil) // further directories tend to be beside the first
		if nodesWith[problem] == nil {
			problems = append(problems, all[0])
		}
		nodesWith[problem] = append(nodesWith[problem], node)
	}
	for _, problem := range problems {
		notes = append(notes, problem.describe(nodesWith[problem.describe(nil)]))
	}
	return notes
}

// VolumeNotes describes the directories of the key "data" that a project does not keep, for the report of a run. The images of the
// project must have been prepared. servesDatastore says whether the clients connect to a known datastore.
func (c Choices) VolumeNotes(p *project.Project, servesDatastore bool) []string {
	return describeExposed(c.Members, func(node string) []exposedData {
		dirs := c.Data[node]
		isDatastore := c.ListenerOf(node).Protocol != ""
		if slices.Contains(c.Connect, node) {
			dirs = slices.Concat(dirs, c.Data[""])
			isDatastore = servesDatastore
		}
		return exposedDataOf(p.Container(node), dirs, isDatastore)
	})
}

// exposedData returns the directories that the server has reported, and that its project does not keep.
func (s *server) exposedData() []exposedData {
	return exposedDataOf(s.Container, dataDirsOf(s), s.facts != nil)
}
