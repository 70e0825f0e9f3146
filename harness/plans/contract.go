package plans

import (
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

// storedText returns the text of a stored plan. That of a program always has the key no_contract: see [skipContract].
func (p Plan) storedText() []byte {
	if p.IsProgram() && !p.NoContract {
		return append(p.Text(), "no_contract: false\n"...)
	}
	return p.Text()
}
