package harness

import (
	"cmp"
	"slices"
	"strings"
)

// Override is a setting of a server that differs from the vendor's default. An empty value is written as two double quotes.
type Override struct {
	Name    string `json:"name"` // as in [Options]
	Value   string `json:"value"`
	Default string `json:"default,omitempty"` // the vendor's value; empty if capsize does not know it
	// Timeout is set if the value determines how soon the system detects a failure or recovers from it. The option
	// Name=Default restores the vendor's timeout.
	Timeout bool `json:"timeout,omitempty"`
}

// String returns a text such as "ttl=20 (default 30)".
func (o Override) String() string {
	if o.Default == "" {
		return o.Name + "=" + o.Value
	}
	return o.Name + "=" + o.Value + " (default " + o.Default + ")"
}

// Overrides returns the settings that differ from the vendor's defaults when these options are applied to a target's own settings.
// An entry of own whose value is the default only makes that default known.
func (o Options) Overrides(own []Override) []Override {
	all := slices.Clone(own)
	for _, name := range o.Names() {
		value := cmp.Or(o[name], `""`)
		at := slices.IndexFunc(all, func(known Override) bool { return optionKey(known.Name) == optionKey(name) })
		if at < 0 {
			all = append(all, Override{Name: name, Value: value})
			continue
		}
		all[at].Value = value
	}
	return slices.DeleteFunc(all, func(s Override) bool { return s.Default != "" && strings.EqualFold(s.Value, s.Default) })
}

// optionKey removes the differences in spelling that PostgreSQL and MariaDB ignore.
func optionKey(name string) string { return strings.ReplaceAll(strings.ToLower(name), "-", "_") }
