package plans

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// checkWithout returns an error if the plan leaves out an operation that no workload can do without. An operation of another
// workload is accepted, because a plan may be run with several.
func (c Parts) checkWithout(p Plan) error {
	optional := map[string]string{}
	for _, w := range c.Workloads {
		maps.Copy(optional, w.Optional)
	}
	for _, f := range p.Without {
		if optional[f] == "" {
			return advice.Refuse("invalid value %q for %s: the only operations that can be left out are: %s", f, c.key("without"),
				strings.Join(slices.Sorted(maps.Keys(optional)), ", "))
		}
	}
	return nil
}

// leavingOut returns the plan without the operations that a recorded run left out.
func (p Plan) leavingOut(info harness.RunInfo) Plan {
	for _, o := range info.LeftOut {
		if !slices.Contains(p.Without, o.F) {
			p.Without = append(slices.Clone(p.Without), o.F)
		}
	}
	return p
}

// storedText returns the text of a stored plan. That of a program always has the key no_contract: see [predatesContract].
func (p Plan) storedText() []byte {
	if p.IsProgram() && !p.NoContract {
		return append(p.Text(), "no_contract: false\n"...)
	}
	return p.Text()
}

// storedHeads are the beginnings of the plans that earlier versions stored in run directories.
var storedHeads = []string{"# The same calls and the same schedule as in ", "# Repeat the operations and fault schedule of ", "# The smallest plan found "}

func isStored(text []byte) bool {
	return slices.ContainsFunc(storedHeads, func(head string) bool { return bytes.HasPrefix(text, []byte(head)) })
}

// predatesContract reports whether a plan with this text was stored by a version without the contract check. Its run made no check, so
// a replay must not make one either.
func (p Plan) predatesContract(text []byte) bool {
	return isStored(text) && p.IsProgram() && !p.Given["no_contract"]
}
