package project

import "slices"

// CreationRounds returns the round, from 0 on, in which each node's container has to be created.
//
// A volume gets its files from the image of the first container that has any, and Compose creates a service after its dependencies. So
// the containers that mount one volume take turns in that order. All others are in the first round.
func (p *Project) CreationRounds() map[string]int {
	rounds := map[string]int{}
	nextTurn := map[*Store]int{}

	var assign func(c *Container)
	assign = func(c *Container) {
		if _, isSeen := rounds[c.Node]; isSeen {
			return
		}
		rounds[c.Node] = 0
		for _, dependency := range c.DependsOn {
			for _, needed := range p.Replicas(dependency.Service) {
				assign(needed)
			}
		}

		volumes := slices.DeleteFunc(slices.Clone(c.Mounts), func(m Mount) bool { return m.Store.Kind != Volume })
		for _, m := range volumes {
			rounds[c.Node] = max(rounds[c.Node], nextTurn[m.Store])
		}
		for _, m := range volumes {
			nextTurn[m.Store] = rounds[c.Node] + 1
		}
	}
	for _, c := range p.Containers {
		assign(c)
	}
	return rounds
}
