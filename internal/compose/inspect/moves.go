package inspect

import (
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// CannotMove returns the nodes.Spec.CannotMove of the datastore that some nodes run.
func CannotMove(p *project.Project, nodeNames []string, datastores []nodes.Protocol) string {
	for _, node := range nodeNames {
		container := p.Container(node)
		for _, protocol := range datastores {
			family := protocol.Family
			if family.CannotMove == nil || !project.HasAny(programWords(container), family.Words) {
				continue
			}
			if why := family.CannotMove(LaunchOf(container)); why != "" {
				return why
			}
		}
	}
	return ""
}
