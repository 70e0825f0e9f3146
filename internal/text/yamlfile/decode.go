package yamlfile

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/text/prose"
)

// DecodeList decodes a list of structs whose fields are scalars. The example shows one item, for errors.
func DecodeList[T any](name string, list *yaml.Node, example string) ([]T, error) {
	var items []T
	if list.Load(&items, yaml.WithKnownFields(), yaml.WithUniqueKeys()) == nil {
		return items, nil
	}

	// The library's errors speak of Go types, so look for the mistake again.
	if list.Kind != yaml.SequenceNode {
		return nil, Errorf(name, list, "expected a list, not %s", Describe(list)).Try("- " + example)
	}
	fields := fieldsOf(reflect.TypeFor[T]())
	for _, item := range list.Content {
		if err := checkItem(name, item, fields, example); err != nil {
			return nil, err
		}
	}
	return nil, Errorf(name, list, "cannot read this list").Try("write each item without aliases or tags, as in - " + example)
}

// fieldsOf returns the types of a struct's fields, by their keys.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	for f := range t.Fields() {
		key, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		fields[key] = f.Type
	}
	return fields
}

func checkItem(name string, item *yaml.Node, fields map[string]reflect.Type, example string) error {
	if item.Kind == yaml.AliasNode {
		item = item.Alias
	}
	if item.Kind != yaml.MappingNode {
		return Errorf(name, item, "expected key-value pairs, not %s", Describe(item)).Try("- " + example)
	}

	seen := map[string]bool{}
	for pair := range slices.Chunk(item.Content, 2) {
		key, value := pair[0], pair[1]
		fieldType, known := fields[key.Value]
		switch {
		case key.ShortTag() == "!!merge":
		case !known:
			keys := slices.Sorted(maps.Keys(fields))
			return Errorf(name, key, "unknown key %q%s", key.Value, prose.DidYouMean(key.Value, keys)).
				Try("use one of " + strings.Join(keys, ", "))
		case seen[key.Value]:
			return Errorf(name, key, "duplicate key %q", key.Value).Try("remove one of them")
		case !fits(value, fieldType):
			return valueError(name, key.Value, value, fieldType)
		}
		seen[key.Value] = true
	}
	return nil
}

func fits(value *yaml.Node, t reflect.Type) bool {
	return value.Load(reflect.New(t).Interface()) == nil
}

// valueError explains why a value does not fit the type of its key.
func valueError(name, key string, value *yaml.Node, t reflect.Type) error {
	plain := func(text string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: text} }
	isWord := value.Kind == yaml.ScalarNode
	expected, example := "a non-negative integer", "1"
	switch {
	case isWord && value.Value != "" && fits(plain(value.Value), t):
		return Errorf(name, value, "%s: %q must not be quoted", key, value.Value).Try(key + ": " + value.Value)
	case t == reflect.TypeFor[time.Duration]():
		if isWord && fits(plain(value.Value+"s"), t) {
			return Errorf(name, value, "%s: %s has no unit", key, value.Value).Try(key + ": " + value.Value + "s")
		}
		expected, example = "a duration", "3s"
	case t.Kind() == reflect.Bool:
		expected, example = "true or false", "true"
	case t.Kind() == reflect.String:
		return Errorf(name, value, "%s must be a single value, not %s", key, Describe(value)).
			Try("write a separate list item for each value, or quote the value")
	}
	return Errorf(name, value, "%s must be %s, not %s", key, expected, Describe(value)).Try("use a value such as " + key + ": " + example)
}

// Describe names a value in an error.
func Describe(n *yaml.Node) string {
	switch n.Kind {
	case yaml.SequenceNode:
		return "a list"
	case yaml.MappingNode:
		return "a mapping"
	case yaml.AliasNode:
		return "an alias"
	}
	return fmt.Sprintf("%.60q", n.Value)
}
