package record

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Options configure a server, in the server's own spelling: snapshot-count, appendfsync, jetstream.sync_interval.
// They are part of a target's full name, NAME[/SETTING][@VERSION][,OPTION=VALUE…].
type Options map[string]string

// optionName matches the name of an option. It excludes everything that separates the parts of a full name.
var optionName = regexp.MustCompile(`^\w[\w.-]{0,99}$`)

// maxOptionValue is the length limit of an option's value, in bytes.
const maxOptionValue = 1000

// ParseOptions reads NAME=VALUE pairs. The last value of a name counts.
func ParseOptions(pairs []string) (Options, error) {
	options := Options{}
	for _, pair := range pairs {
		name, value, hasValue := strings.Cut(pair, "=")
		switch {
		case !hasValue:
			return nil, fmt.Errorf("invalid option %q: expected NAME=VALUE", pair)
		case strings.HasPrefix(name, "-"):
			return nil, fmt.Errorf("invalid option name %q: write it without leading dashes", name)
		case !optionName.MatchString(name):
			return nil, fmt.Errorf("invalid option name %q: use letters, digits and the characters _ . -", name)
		case len(value) > maxOptionValue:
			return nil, fmt.Errorf("the value of the option %s is too long: the limit is %d bytes", name, maxOptionValue)
		case !utf8.ValidString(value) || strings.ContainsFunc(value, unicode.IsControl):
			// A line break would add an unchecked option to a configuration file.
			return nil, fmt.Errorf("invalid value %q for the option %s: must be one line of text", value, name)
		}
		options[name] = value
	}
	return options, nil
}

// SplitOptions splits a target's full name into the part before the options, and the options as NAME=VALUE pairs for [ParseOptions].
// A doubled comma stands for a comma in a value.
func SplitOptions(fullName string) (name string, pairs []string) {
	name, rest, found := strings.Cut(fullName, ",")
	if !found {
		return name, nil
	}

	var pair strings.Builder
	for i := 0; i < len(rest); i++ {
		switch {
		case strings.HasPrefix(rest[i:], ",,"):
			pair.WriteByte(',')
			i++
		case rest[i] == ',':
			pairs = append(pairs, pair.String())
			pair.Reset()
		default:
			pair.WriteByte(rest[i])
		}
	}
	return name, append(pairs, pair.String())
}

// Names returns the names of the options in alphabetical order, so that a configuration built from them is deterministic.
func (o Options) Names() []string { return slices.Sorted(maps.Keys(o)) }

// Pairs returns the options as NAME=VALUE, in the order of their names.
func (o Options) Pairs() []string {
	var pairs []string
	for _, name := range o.Names() {
		pairs = append(pairs, name+"="+o[name])
	}
	return pairs
}

// After returns the full name of a target with these options. It is the inverse of [SplitOptions].
func (o Options) After(name string) string {
	parts := []string{name}
	for _, pair := range o.Pairs() {
		parts = append(parts, strings.ReplaceAll(pair, ",", ",,"))
	}
	return strings.Join(parts, ",")
}

// OptionsIn returns the options in a target's full name, or nil if it has no valid ones.
func OptionsIn(fullName string) Options {
	_, pairs := SplitOptions(fullName)
	if len(pairs) == 0 {
		return nil
	}
	options, _ := ParseOptions(pairs) // a user's own Target may have any name
	return options
}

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

// Tuning has a value for each harness.Setting that is not as usual, by name.
type Tuning map[string]string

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

// String returns the tuning as [ParseTuning] reads it.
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
