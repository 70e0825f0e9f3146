// Package planflags converts between plans and command lines. The flags are derived from the declarations in package plans.
package planflags

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/shell"
	"github.com/capsize-dev/capsize/targets/program"
)

// The annotations of a flag.
const (
	// TypedOnly marks a flag that no environment variable sets, because that variable may be meant for something else.
	TypedOnly       = "typed-only"
	groupAnnotation = "group"
	rareAnnotation  = "rare"
)

// keys has the keys that have a flag, in the order of a command.
var keys = slices.DeleteFunc(plans.Declarations(), func(key plankey.Key) bool { return key.FlagName() == "" })

// Bind defines the flags of all keys. They set the fields of p, whose values are their defaults.
func Bind(flags *pflag.FlagSet, p *plans.Plan) {
	for _, key := range keys {
		define(flags, key, p)
	}
}

// BindServer defines the flags that describe the user's own server, and those of some other keys.
func BindServer(flags *pflag.FlagSet, p *plans.Plan, otherKeys ...string) {
	for _, key := range keys {
		if key.Group == plankey.OwnServer || key.Group == plankey.Requests || slices.Contains(otherKeys, key.Name) {
			define(flags, key, p)
		}
	}
}

// BindOverrides defines the flags that can override the keys of any plan, and that a command does not have yet. It
// returns their names.
func BindOverrides(flags *pflag.FlagSet, p *plans.Plan) (names []string) {
	for _, key := range keys {
		if !key.Is(plankey.Program) && key.Name != "seed" && flags.Lookup(key.FlagName()) == nil {
			define(flags, key, p)
			names = append(names, key.FlagName())
		}
	}
	return names
}

// Help returns the description of a key's flag.
func Help(name string) string {
	help := keys[slices.IndexFunc(keys, func(key plankey.Key) bool { return key.Name == name })].Help
	if name == "speaks" { // package plans cannot import the list
		help += ": " + strings.Join(program.Protocols(), ", ")
	}
	return help
}

// GroupOf returns the help topic that lists a flag, or "".
func GroupOf(f *pflag.Flag) plankey.Group {
	return plankey.Group(strings.Join(f.Annotations[groupAnnotation], ""))
}

// IsRare reports whether only a help topic lists a flag, and not the help of its command.
func IsRare(f *pflag.Flag) bool { return f.Annotations[rareAnnotation] != nil }

// MoveToTopic makes flags rare that are not those of keys.
func MoveToTopic(flags *pflag.FlagSet, group plankey.Group, names ...string) {
	for _, name := range names { // SetAnnotation fails only if there is no such flag
		_ = flags.SetAnnotation(name, groupAnnotation, []string{string(group)})
		_ = flags.SetAnnotation(name, rareAnnotation, []string{"true"})
	}
}

// Given returns the keys whose flags were set, so that --rate 0 can override a recommended rate.
func Given(flags *pflag.FlagSet) map[string]bool {
	given := map[string]bool{}
	for _, key := range keys {
		if flags.Changed(key.FlagName()) {
			given[key.Name] = true
		}
	}
	return given
}

func define(flags *pflag.FlagSet, key plankey.Key, p *plans.Plan) {
	field := key.In(p)
	if key.FlagField != "" {
		field = reflect.ValueOf(p).Elem().FieldByName(key.FlagField)
	}

	name, short, help := key.FlagName(), key.Shorthand, Help(key.Name)
	switch value := field.Addr().Interface().(type) {
	case *string:
		flags.StringVarP(value, name, short, *value, help)
	case *[]string:
		flags.StringArrayVarP(value, name, short, *value, help)
	case *bool:
		flags.BoolVarP(value, name, short, *value, help)
	case *int:
		flags.IntVarP(value, name, short, *value, help)
	case *float64:
		flags.Float64VarP(value, name, short, *value, help)
	case *time.Duration:
		flags.DurationVarP(value, name, short, *value, help)
	case *plans.Command:
		flags.VarP(commandValue{value}, name, short, help)
	case **uint64:
		flags.VarP(seedValue{value}, name, short, help)
	default:
		panic(fmt.Sprintf("the plan key %s has the type %s, which cannot be a flag", key.Name, field.Type()))
	}

	annotations := map[string][]string{groupAnnotation: {string(key.Group)}}
	if key.Is(plankey.TypedOnly) {
		annotations[TypedOnly] = []string{"true"}
	}
	if !key.Is(plankey.Common) {
		annotations[rareAnnotation] = []string{"true"}
	}
	flags.Lookup(name).Annotations = annotations
}

type seedValue struct{ seed **uint64 }

func (v seedValue) String() string {
	if v.seed == nil || *v.seed == nil {
		return ""
	}
	return strconv.FormatUint(**v.seed, 10)
}

func (v seedValue) Set(text string) error {
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return fmt.Errorf("must be an integer from 0 to %d", uint64(math.MaxUint64))
	}
	*v.seed = &seed
	return nil
}

func (seedValue) Type() string { return "number" }

type commandValue struct{ command *plans.Command }

func (v commandValue) Set(line string) (err error) {
	*v.command, err = plans.ParseCommand(line)
	return err
}

// String returns a line that Set reads as the same command.
func (v commandValue) String() string {
	if v.command == nil {
		return ""
	}
	words := shell.JoinPlaceholders(*v.command)
	for i, word := range words {
		words[i] = shell.QuoteLiteral(word)
	}
	return strings.Join(words, " ")
}

func (commandValue) Type() string { return "COMMAND" }
