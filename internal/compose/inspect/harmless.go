package inspect

import (
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// HarmlessFor returns the nodes.Spec.Harmless of the datastores that some nodes run.
func HarmlessFor(p *project.Project, nodeNames []string, datastores []nodes.Protocol) (harmless []string) {
	for _, node := range nodeNames {
		for _, protocol := range datastores {
			if project.HasAny(programWords(p.Container(node)), protocol.Family.Words) {
				harmless = append(harmless, protocol.Family.Harmless...)
			}
		}
	}
	return harmless
}
