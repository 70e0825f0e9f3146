package harness

import (
	"math/rand/v2"
	"slices"
)

// Setting is a tuning parameter: something about a cluster that can have other values than the default, such as the number of log
// entries between snapshots. A bug that hides with the defaults may show with other values, so a search chooses among them.
type Setting struct {
	Name   string
	Doc    string   // one line
	Values []string // besides the usual one
	// Check is set instead of Values for a setting that a search never draws. It returns an error for an invalid value.
	Check func(value string) error
	// AnyRuntime is set if the target applies the setting in every runtime, and not only in virtual time.
	AnyRuntime bool
}

// The settings of every simulated cluster.
const (
	SlowDisks = "disks"
	SlowLinks = "links"
)

// SettingsOf returns the settings of a target in virtual time: its own, and those of every simulated cluster.
func SettingsOf(target Target) []Setting {
	return append([]Setting{
		{Name: SlowDisks, Doc: "maximum fsync latency of each disk", Values: []string{"5ms", "30ms"}},
		{Name: SlowLinks, Doc: "maximum extra latency of each network link", Values: []string{"5ms", "20ms"}},
	}, AboutOf(target).Settings...)
}

// SettingsIn returns the settings that a target has in a runtime.
func SettingsIn(target Target, runtime string) []Setting {
	return slices.DeleteFunc(SettingsOf(target), func(s Setting) bool { return !s.appliesIn(runtime) })
}

func (s Setting) appliesIn(runtime string) bool { return s.AnyRuntime || runtime == VirtualRuntime }

// DrawTuning gives another value to all settings, or to about half of them.
func DrawTuning(rng *rand.Rand, settings []Setting, all bool) Tuning {
	drawn := Tuning{}
	for _, s := range settings {
		if len(s.Values) == 0 {
			continue
		}
		if i := rng.IntN(2 * len(s.Values)); i < len(s.Values) || all {
			drawn[s.Name] = s.Values[i%len(s.Values)]
		}
	}
	return drawn
}
