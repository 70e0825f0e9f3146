package scaffold

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// yamlEntry returns a key of a plan with its value, as a user would write them.
func yamlEntry(key string, value any) (string, error) {
	return yamlText(map[string]any{key: readable(key, value)})
}

func yamlText(value any) (string, error) {
	text, err := yaml.Dump(value, yaml.WithLineWidth(-1))
	return strings.TrimSuffix(string(text), "\n"), err
}

// readable returns a value in the form that people would write: a command as a line, and pairs as a mapping.
func readable(key string, value any) any {
	if command, is := value.(plans.Command); is {
		if again, _ := plans.ParseCommand(command.String()); slices.Equal(again, shell.JoinPlaceholders(command)) {
			return command.String()
		}
	}
	if files, isList := value.([]string); isList && key == "compose" && len(files) == 1 {
		return files[0]
	}
	keys := plans.Declarations()
	separator := keys[slices.IndexFunc(keys, func(k plankey.Key) bool { return k.Name == key })].Separator
	if separator == "" {
		return value
	}

	mapping := &yaml.Node{Kind: yaml.MappingNode}
	for _, pair := range value.([]string) {
		name, text, found := strings.Cut(pair, separator)
		if !found {
			return value
		}
		mapping.Content = append(mapping.Content, scalar(name), scalar(text))
	}
	return mapping
}

// scalar returns a text as YAML. A block that ends in blank lines would absorb those that follow it in the plan, so that one is quoted.
func scalar(text string) *yaml.Node {
	node := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: text}
	if strings.HasSuffix(text, "\n\n") || strings.TrimLeft(text, " \t\n") != text {
		node.Style = yaml.DoubleQuotedStyle
	}
	return node
}
