package project

import "slices"

// Named returns the containers of a service, or a single replica, or else those of the group of services with this [Stem].
func (p *Project) Named(name string) []*Container {
	exact := slices.DeleteFunc(slices.Clone(p.Containers), func(c *Container) bool { return c.Service != name && c.Node != name })
	if len(exact) > 0 || name == "" {
		return exact
	}
	return slices.DeleteFunc(slices.Clone(p.Containers), func(c *Container) bool { return Stem(c.Service) != name })
}

// ServiceNames returns the name of each service, in order.
func (p *Project) ServiceNames() (names []string) {
	for _, c := range p.Containers {
		names = append(names, c.Service)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
