package project

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Differences returns, for each of some projects, what it has that not all of the others have. A service that only some have is named
// once. The texts may contain secrets.
func Differences(projects []*Project) [][]string {
	traits := make([][]trait, len(projects))
	for i, p := range projects {
		traits[i] = p.traits()
	}
	isShared := func(t trait) bool {
		return !slices.ContainsFunc(traits, func(of []trait) bool { return !slices.Contains(of, t) })
	}

	all := make([][]string, len(projects))
	for i, own := range traits {
		for _, t := range own {
			isOfSharedService := isShared(trait{service: t.service})
			switch {
			case t.text == "" && !isOfSharedService:
				all[i] = append(all[i], "the service "+t.service)
			case isOfSharedService && !isShared(t):
				all[i] = append(all[i], t.service+": "+t.text)
			}
		}
	}
	return all
}

// trait is one thing that a file says about a service. Without a text, it says that the service exists.
type trait struct{ service, text string }

func (p *Project) traits() (all []trait) {
	for _, service := range p.ServiceNames() {
		replicas := p.Replicas(service)
		c := replicas[0]
		texts := []string{"", fmt.Sprint("replicas=", len(replicas)), "restart=" + c.Restart.String()}
		if c.Build == nil {
			texts = append(texts, "image="+c.Image)
		}
		texts = append(texts, argumentsOf(c)...)
		for _, name := range slices.Sorted(maps.Keys(c.Env)) {
			texts = append(texts, name+"="+c.Env[name])
		}
		for _, m := range c.Mounts {
			texts = append(texts, fmt.Sprintf("%s at %s", m.Store.Name, m.Target))
		}

		for _, text := range texts {
			all = append(all, trait{service, text})
		}
	}
	return all
}

// argumentsOf splits a container's command before each flag, so that a value stays with its flag, also inside a script.
func argumentsOf(c *Container) (parts []string) {
	for line := range strings.Lines(strings.Join(slices.Concat(c.Entrypoint, c.Command), " ")) {
		for i, word := range strings.Fields(line) {
			if i == 0 || strings.HasPrefix(word, "-") {
				parts = append(parts, word)
			} else {
				parts[len(parts)-1] += " " + word
			}
		}
	}
	return parts
}

// String returns the policy as a Compose file spells it, without its limit.
func (r RestartPolicy) String() string {
	switch {
	case r.AfterSuccess:
		return "always"
	case r.AfterFailure:
		return "on-failure"
	}
	return "no"
}
