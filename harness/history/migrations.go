package history

import (
	"cmp"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/faultname"
)

// This file brings the lines of an earlier release's faults.jsonl to today's form.

// strikeLine is a line of faults.jsonl as any release has written it.
type strikeLine struct {
	Strike
	StoredEffects *Effects `json:"effects"` // nil if the release did not record them
}

// strikeMigrations apply in this order. Add a new one at the end.
var strikeMigrations = []func(*strikeLine){
	addState,
	addEffects,
	addEffectsOfSituations,
}

func (l strikeLine) strike() Strike {
	for _, migrate := range strikeMigrations {
		migrate(&l)
	}
	return l.Strike
}

// addState is cautious, because a line without a state does not say that anything happened.
func addState(l *strikeLine) { l.State = cmp.Or(l.State, Planned) }

func addEffects(l *strikeLine) {
	switch {
	case l.StoredEffects != nil:
		l.Effects = *l.StoredEffects
	case l.Struck():
		l.Effects = unrecordedEffectsOf(l.Strike)
	}
}

// addEffectsOfSituations supplies the effects by which the default faults are told apart. Releases up to 94410458 did
// not record them.
func addEffectsOfSituations(l *strikeLine) {
	if kind := faultname.Kind(l.Fault); l.Struck() && l.Paced {
		l.Effects.Stops = l.Effects.Stops || kind == "roll" || kind == "stop"
		l.Effects.Moves = l.Effects.Moves || kind == "move"
	}
}

// unrecordedEffects has the effects of the faults whose records have none, by kind. It describes earlier releases, so a new fault is
// never added here.
var unrecordedEffects = map[string]Effects{
	"partition": {Partitions: true},
	"refuse":    {Partitions: true},
	"pause":     {Pauses: true},
	"stall":     {Stalls: true},
	"clock":     {ShiftsClocks: true},
	"kill":      {Restarts: true},
	"stop":      {Restarts: true, Stops: true},
	"flip":      {Restarts: true, Damages: true},
	"truncate":  {Restarts: true, Damages: true},
	"admin":     {Administers: true},
	"interrupt": {Restarts: true, Administers: true},
	"upgrade":   {Restarts: true, Upgrades: true},
	"unplug":    {Restarts: true, LosesUnsynced: true},
	"wipe":      {Restarts: true, ErasesDisks: true},
	"leave":     {Restarts: true, ErasesDisks: true, RemovesMembers: true},
}

// unrecordedEffectsOf returns the effects of a strike that an earlier release recorded. The detail of a mixed partition began with
// its shape.
func unrecordedEffectsOf(s Strike) Effects {
	effects := InferEffects(s.Fault)
	if shape, _, found := strings.Cut(s.Detail, ": "); found && faultname.Parse(s.Fault).Selector == "mixed" {
		effects.Shape = shape
	}
	return effects
}

// InferEffects returns the effects of a fault whose record has none, from its name. Such a record comes from an earlier release or from
// another tool. The readers of histories and results call it themselves.
func InferEffects(fault string) Effects {
	name := faultname.Parse(fault)
	effects := unrecordedEffects[name.Kind]
	switch name.Kind {
	case "kill", "stop", "pause":
		effects.Process = name.Argument
	}
	return effects
}
