package nodes

import (
	"fmt"
	"strconv"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// checkSizes refuses a role that has fewer nodes than its Spec.MinNodes.
func checkSizes(roles []Role) error {
	for _, role := range roles {
		least := role.Spec.MinNodes
		if len(role.Nodes) >= least {
			continue
		}
		if role.Name != "" {
			return advice.Refuse("the role %s needs at least %d nodes, not %d", role.Name, least, len(role.Nodes)).
				Try(fmt.Sprintf(`set "nodes: %d" for the role`, least))
		}
		return advice.Refuse("the cluster needs at least %d nodes, not %d", least, len(role.Nodes)).
			Tryf("use %s", remedy.Set("nodes", strconv.Itoa(least)))
	}
	return nil
}
