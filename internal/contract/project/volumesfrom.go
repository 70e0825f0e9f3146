package project

import "slices"

// VolumeSource is an entry of "volumes_from".
type VolumeSource struct {
	Service  string
	ReadOnly bool
}

// InheritVolumes gives each container the mounts of its VolumesFrom. It has to be called again once the images are known, because their
// VOLUMEs are inherited too.
func (p *Project) InheritVolumes() {
	seen := map[*Container]bool{}
	for _, c := range p.Containers {
		p.inheritVolumes(c, seen)
	}
}

func (p *Project) inheritVolumes(c *Container, seen map[*Container]bool) {
	if seen[c] {
		return
	}
	seen[c] = true

	for _, source := range c.VolumesFrom {
		replicas := p.Replicas(source.Service)
		if len(replicas) == 0 {
			continue
		}
		p.inheritVolumes(replicas[0], seen)
		for _, m := range replicas[0].Mounts {
			m.ReadOnly = m.ReadOnly || source.ReadOnly
			c.inherit(m)
		}
	}
}

// inherit adds a mount. As in Docker, it replaces a VOLUME of the image and a mount of an earlier source, but none of the service itself.
func (c *Container) inherit(m Mount) {
	m.isImplied = true
	if i := slices.IndexFunc(c.Mounts, func(old Mount) bool { return old.Target == m.Target && old.isImplied }); i >= 0 {
		c.Mounts[i] = m
		return
	}
	c.AddMount(m)
}
