package harness

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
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

// Tuning has a value for each [Setting] that is not as usual, by name.
type Tuning map[string]string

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

// ParseTuning reads what [Tuning.String] returns: disks=5ms,links=20ms or none.
func ParseTuning(text string) (Tuning, error) {
	t := Tuning{}
	if strings.TrimSpace(text) == noTuning {
		return t, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		name, value, ok := strings.Cut(strings.TrimSpace(part), "=")
		if _, twice := t[name]; !ok || twice {
			return nil, fmt.Errorf("invalid tuning %q: expected none, or NAME=VALUE pairs with distinct names, such as disks=5ms,links=20ms", text)
		}
		t[name] = value
	}
	return t, nil
}

const noTuning = "none"

func (t Tuning) String() string {
	if len(t) == 0 {
		return noTuning
	}
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(t)) {
		parts = append(parts, name+"="+t[name])
	}
	return strings.Join(parts, ",")
}

// Time returns the value of a setting that is a time, or 0 if it is as usual.
func (t Tuning) Time(name string) (time.Duration, error) {
	text, given := t[name]
	if !given {
		return 0, nil
	}
	value, err := time.ParseDuration(text)
	if err != nil {
		return 0, fmt.Errorf("invalid value %q for tuning parameter %s: must be a duration, such as 5ms", text, name)
	}
	return value, nil
}
