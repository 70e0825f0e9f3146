// Package inimage says what the nodes of a job mean in the native and the simulation runtime if they run images. It does there what the engine
// does for containers, so both runtimes work from the same description.
package inimage

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Cluster describes the nodes of a job, whether they run images or not. It does not change once it has been created.
type Cluster struct {
	Network
	job       nodes.Job
	placement project.Placement
	images    map[string]project.Image // by Process.Root
	imageOf   map[string]string        // the Root with which each node starts
}

// New reads the images of a job. It returns an error if the job has a project that [Check] refuses.
func New(job nodes.Job, runtime string) (c *Cluster, err error) {
	c = &Cluster{job: job, images: map[string]project.Image{}, imageOf: map[string]string{}}
	p := job.Spec.Project
	if p != nil {
		if _, err := Check(p, runtime); err != nil { // the inspection has shown the notes
			return nil, err
		}
		c.placement.AddProject(p)
	}
	if c.Network, err = networkOf(p, job.Names); err != nil {
		return nil, err
	}

	for _, node := range job.Names {
		if err := c.addNode(node); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func (c *Cluster) addNode(node string) (err error) {
	role := c.job.RoleOf(node)
	dirs := project.ImageDirs{Data: role.Spec.Data, Named: role.Spec.Volumes}
	for _, isUpgraded := range slices.Compact([]bool{false, role.Spec.UpgradeTo != ""}) {
		root := role.Spec.Processes(nodes.Member{Name: node, Names: role.Nodes, Cluster: c.job.ID, Upgraded: isUpgraded})[0].Root
		if root == "" {
			continue
		}
		if _, isRead := c.images[root]; !isRead {
			if c.images[root], err = project.ReadImage(root); err != nil {
				return err
			}
		}
		c.imageOf[node] = cmp.Or(c.imageOf[node], root)
		dirs.Volumes = append(dirs.Volumes, c.images[root].Volumes...)
	}

	if c.RunsImage(node) && role.Spec.Project == nil && dirs.Data != "" {
		c.placement.AddImage(node, dirs)
	}
	return nil
}

// RunsImage reports whether a node runs an image, at first or after an upgrade.
func (c *Cluster) RunsImage(node string) bool { return c.imageOf[node] != "" }

// Images returns the Root of each image, sorted.
func (c *Cluster) Images() []string { return slices.Sorted(maps.Keys(c.images)) }

// Sources returns the files and directories of the host of which stores are copies, sorted.
func (c *Cluster) Sources() (paths []string) {
	for store := range c.placement.Places {
		if store.Source != "" {
			paths = append(paths, store.Source)
		}
	}
	slices.Sort(paths)
	return paths
}

// Hostname returns the name that a node has for itself.
func (c *Cluster) Hostname(node string) string { return cmp.Or(c.container(node).Hostname, node) }

// SharedMemory returns the size of a node's /dev/shm in bytes, or 0 if the runtime may choose it.
func (c *Cluster) SharedMemory(node string) int64 { return c.container(node).Limits.SharedMemory }

// container returns the container of a node. Outside a project, it has only defaults.
func (c *Cluster) container(node string) *project.Container {
	return cmp.Or(c.job.Spec.Project.Container(node), &project.Container{})
}

// Launch is a process that runs in an image.
type Launch struct {
	nodes.Process // with its whole command and environment, except for a HOME that the image's accounts imply
	Layout        rootfs.Layout
	// UsesEntrypoint means that the image or the project, and not capsize, decides how the server starts.
	UsesEntrypoint bool
	KeepsStdinOpen bool
}

// defaultPath is Docker's.
const defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// Complete adds to a process that has a Root what its image and its project say.
func (c *Cluster) Complete(node string, p nodes.Process) (Launch, error) {
	image := c.images[p.Root]
	container := *c.container(node)
	container.Resolved = image
	l := Launch{Process: p, Layout: c.layoutOf(&container, node, p), UsesEntrypoint: len(p.Command) == 0}

	if l.UsesEntrypoint {
		if len(p.Args) > 0 {
			container.Command = p.Args
		}
		entrypoint, command := container.Args()
		if slices.Equal(entrypoint, []string{""}) { // Docker's way to say "none"
			entrypoint = nil
		}
		l.Command = slices.Concat(entrypoint, command)
		l.KeepsStdinOpen = container.KeepsStdinOpen
	}
	if len(l.Command) == 0 {
		return l, fmt.Errorf("the image of %s has no command", node)
	}

	l.Env = map[string]string{"PATH": defaultPath, "HOSTNAME": c.Hostname(node)}
	maps.Copy(l.Env, image.Env)
	maps.Copy(l.Env, p.Env)
	l.StopSignal = cmp.Or(p.StopSignal, image.StopSignal)
	return l, nil
}

func (c *Cluster) layoutOf(container *project.Container, node string, p nodes.Process) rootfs.Layout {
	image := container.Resolved
	spec := c.job.RoleOf(node).Spec
	l := rootfs.Layout{
		Image:      p.Root,
		User:       cmp.Or(p.User, image.User),
		Files:      c.nameFiles(node),
		Tmpfs:      slices.Sorted(maps.Keys(container.Tmpfs)),
		Shown:      spec.Shown,
		WorkingDir: cmp.Or(container.WorkingDir, image.WorkingDir, "/"),
		IsReadOnly: container.ReadOnlyRoot,
	}
	l.Tmpfs = slices.DeleteFunc(l.Tmpfs, func(dir string) bool { return dir == hub.SharedMemory }) // every node has that
	if name, _, _ := strings.Cut(l.User, ":"); name == "" || name == "root" || name == "0" {
		l.User = strconv.Itoa(image.VolumeOwner)
	}

	mounts, hasStores := c.placement.Mounts[node]
	for _, m := range mounts {
		if container.IsWrittenToLayer(m) {
			l.Inline = append(l.Inline, m)
			continue
		}
		l.Mounts = append(l.Mounts, rootfs.Mount{Mount: m, Place: c.placement.Places[m.Store]})
	}
	if !hasStores && spec.Data != "" {
		whole := project.Mount{Store: project.NewVolume(spec.Data), Target: spec.Data}
		l.Mounts = []rootfs.Mount{{Mount: whole, Place: project.Place{Disk: node, Name: "."}}}
	}
	return l
}

// SharesFiles reports whether another container can change a store of a node, or see what the node writes.
func (c *Cluster) SharesFiles(node string) bool {
	for other, mounts := range c.placement.Mounts {
		for _, m := range mounts {
			conflicts := func(own project.Mount) bool { return own.Store == m.Store && !(own.ReadOnly && m.ReadOnly) }
			if other != node && m.Store.Kind != project.File && slices.ContainsFunc(c.placement.Mounts[node], conflicts) {
				return true
			}
		}
	}
	return false
}

// SDKPlace is [project.Placement.SDKPlace].
func (c *Cluster) SDKPlace(node string) string { return c.placement.SDKPlace(node) }

// ConfigFiles returns the files on a node's disk that no fault may damage. inData has some that are relative to Spec.Data.
func (c *Cluster) ConfigFiles(node string, inData []string) []string {
	return c.placement.ConfigFiles(node, c.job.RoleOf(node).Spec.Data, inData)
}

// Survey returns a request for the files of a node whose image is mounted at a site.
func (c *Cluster) Survey(node string, r survey.Request, l rootfs.Layout, site rootfs.Site) survey.Request {
	r.Root = site.Root()
	r.Container = &survey.Container{Layer: site.Layer(), Mounts: l.Targets(), OnDisk: c.placement.OnDisk(node)}
	return r
}
