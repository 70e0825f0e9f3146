package program

import (
	"regexp"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

var aboutJoining = regexp.MustCompile(`(^|[^$])\{(joiners|founder):`)

// joins reports whether the first node founds the cluster, and the others join it.
func (np *nodePlan) joins() bool {
	return slices.ContainsFunc(np.serverTexts(), aboutJoining.MatchString)
}

// checkJoining refuses a program that differs between the founder and the joiners, because it is looked up only once.
func (t *target) checkJoining() error {
	if len(t.plan.Run) > 0 && aboutJoining.MatchString(t.plan.Run[0]) {
		return advice.Refuse("the server's program cannot be chosen with {founder:TEXT} or {joiners:TEXT}").
			Try("start the command with sh -c, as in: sh -c 'exec {founder:{here}/first}{joiners:{here}/other}'")
	}
	return nil
}
