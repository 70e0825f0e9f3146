package plans

import (
	"bytes"
	"cmp"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
)

// migration brings a plan of an earlier release to today's form. It changes nothing in a plan that has that form.
type migration struct {
	// key changes a key or its value before it is read. It applies to every plan, also inside settings and bugs.
	key func(key, value *yaml.Node)
	// recorded changes the plan in the directory of a run, so that a default which came later does not apply to it.
	recorded func(*Plan)
}

// migrations apply in this order. Add a new one at the end.
var migrations = []migration{
	{key: renameDuration},
	{recorded: skipContract},
	{recorded: skipApplicationTuning},
	{key: renameVirtual},
}

func migrateKey(key, value *yaml.Node) {
	for _, m := range migrations {
		if m.key != nil {
			m.key(key, value)
		}
	}
}

// recordedHeads are the beginnings of the plans that any release has stored in the directory of a run.
var recordedHeads = []string{
	"# The same calls and the same schedule as in ",
	"# Repeat the operations and fault schedule of ",
	"# The smallest plan found ",
}

// migrateRecorded migrates a plan if its text is that of a recorded run.
func migrateRecorded(p *Plan, text []byte) {
	if !slices.ContainsFunc(recordedHeads, func(head string) bool { return bytes.HasPrefix(text, []byte(head)) }) {
		return
	}
	for _, m := range migrations {
		if m.recorded != nil {
			m.recorded(p)
		}
	}
}

func renameDuration(key, _ *yaml.Node) {
	if key.Value == "duration" {
		key.Value = "fault_duration"
	}
}

// skipContract applies to a run from before the contract check. It made no check, so a replay must not make one either.
func skipContract(p *Plan) {
	if p.IsProgram() && !p.Given["no_contract"] {
		p.NoContract = true
	}
}

// skipApplicationTuning keeps the default tuning of an application from applying to a run that had none.
func skipApplicationTuning(p *Plan) {
	mayBeApplication := p.IsCompose() && (p.Speaks == "http" || len(p.Calls)+len(p.Client) > 0)
	if mayBeApplication && p.Runtime == harness.VirtualRuntime {
		p.Tuning = cmp.Or(p.Tuning, "none")
	}
}

func renameVirtual(key, value *yaml.Node) {
	value = cmp.Or(value.Alias, value)
	if key.Value == "runtime" && value.Value == "virtual" {
		value.Value = harness.VirtualRuntime
	}
}
