// Package plankey defines what can be declared about a key of a plan. Package plans declares the keys. The reader of plan files, the
// flags, the help and the manual are derived from those declarations.
//
// It also lists the placeholders in a server's command, for the packages that must not use those names for anything else. Package
// targets/program expands them.
package plankey

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
)

// Key is the declaration of a key.
type Key struct {
	Name   string // as in a plan file, and in the yaml tag of its field
	Traits Traits
	// Separator stands between the name and the value of each item, if the key is a list of pairs. A file may have a mapping instead,
	// and a pair overrides the pair of the same name in another plan.
	Separator string

	Group     Group  // of the flag; a key without a group has no flag
	Flag      string // if it is not Name with dashes, such as the singular name of a repeated flag
	Shorthand string
	FlagField string // the field that the flag sets, if it is not the key's own

	// Help describes the flag and the key. A word in backquotes names the flag's value.
	Help string
	// InFile replaces Help in the manual, if the key does not take the same value as its flag.
	InFile string
	// Details has the sentences that the reference adds to Help. A blank line separates paragraphs.
	Details string
	// Page is the part of the manual that shows the key in use, such as "faults.md#schedules".
	Page string

	index int // of the field
}

// Traits is a set of properties.
type Traits uint

// The properties of a key.
const (
	// Program is for a key that only a user's own server has, so that a plan with the key does not name a built-in target.
	Program Traits = 1 << iota
	// Server is for a key that describes the server of a built-in target too.
	Server
	// Role is for a key that a role may have.
	Role
	// Executes is for a key whose value runs on the host, or chooses what runs or what that can read. It needs --allow-command.
	Executes
	// SendsVariables is for a list whose items need --allow-command only if they send an environment variable to the server.
	SendsVariables
	// Shell is for a command or a script, in which a backslash continues a line.
	Shell
	// NamesNodes is for a key in which a role may name the nodes of another role.
	NamesNodes
	// Condition is for a key that applies to any server, so that the targets of a comparison can share it.
	Condition
	// ZeroIsValue is for a key whose explicit zero overrides another plan or a recommendation, as "--rate 0" does.
	ZeroIsValue
	// CommaList is for a comma-separated text that a file may also have as a list.
	CommaList
	// TypedOnly is for a flag that no environment variable sets.
	TypedOnly
	// Common is for a flag that the help of a command lists. The others are only in the help topic of their group.
	Common
	// Pattern is for a regular expression that matches responses, among which "null" is a common text.
	Pattern
)

// Group is the help topic of some flags.
type Group string

// The groups.
const (
	Workload  Group = "workload"
	Faults    Group = "faults"
	Cluster   Group = "cluster"
	OwnServer Group = "server"
	Requests  Group = "requests"
	Run       Group = "runs"
)

// Groups has the groups in the order of the help.
var Groups = []Group{Workload, Faults, Cluster, OwnServer, Requests, Run}

// Declare connects keys to the fields of the struct P by their yaml tags. It panics unless each such field has exactly one key.
func Declare[P any](keys ...Key) []Key {
	fields := map[string]int{}
	for field := range reflect.TypeFor[P]().Fields() {
		if name, _, _ := strings.Cut(field.Tag.Get("yaml"), ","); name != "-" {
			fields[name] = field.Index[0]
		}
	}

	for i, key := range keys {
		index, found := fields[key.Name]
		if !found {
			panic(fmt.Sprintf("the plan key %q has no field, or is declared twice", key.Name))
		}
		keys[i].index = index
		delete(fields, key.Name)
	}
	for name := range fields {
		panic(fmt.Sprintf("the plan key %q is not declared", name))
	}
	return keys
}

// Is reports whether the key has any of the traits.
func (k Key) Is(traits Traits) bool { return k.Traits&traits != 0 }

// Index returns the position of the key's field, which is also its position in a written plan.
func (k Key) Index() int { return k.index }

// In returns the key's field in a plan, which must be a pointer.
func (k Key) In(plan any) reflect.Value { return reflect.ValueOf(plan).Elem().Field(k.index) }

// IsSetIn reports whether the key has a value in a plan, which must be a pointer.
func (k Key) IsSetIn(plan any) bool {
	field := k.In(plan)
	if field.Kind() == reflect.Slice {
		return field.Len() > 0
	}
	return !field.IsZero()
}

// FlagName returns the name of the key's flag, or "" if it has none.
func (k Key) FlagName() string {
	if k.Group == "" {
		return ""
	}
	return cmp.Or(k.Flag, Dashed(k.Name))
}

// Dashed spells the name of a key as a flag.
func Dashed(name string) string { return strings.ReplaceAll(name, "_", "-") }

// Only returns a plan with the values of the keys that have any of the traits.
func Only[P any](keys []Key, traits Traits, plan P) P {
	var part P
	for _, key := range keys {
		if key.Is(traits) {
			key.In(&part).Set(key.In(&plan))
		}
	}
	return part
}
