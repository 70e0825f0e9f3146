package scaffold

import (
	"reflect"
	"slices"
	"strings"
	"text/template"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/cmd/cli/internal/console"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/plankey"
	"github.com/capsize-dev/capsize/internal/shell"
)

// planForm fills in the template of a plan. It notes which keys the template has, so that the value of a flag is never lost.
type planForm struct {
	written       []string // at the top level
	writtenInRole []string // in the present role
}

func (f *planForm) functions() template.FuncMap {
	return template.FuncMap{
		"key": f.keyOrExample, "otherKeys": f.otherKeys, "field": f.roleField, "otherFields": f.otherFields,
		"name": yamlText, "wrap": wrapped, "line": console.OneLine,
	}
}

// otherKeys returns a new line for each key of a plan that has a value and has not been written yet.
func (f *planForm) otherKeys(p plans.Plan) (string, error) {
	var lines strings.Builder
	for _, key := range plans.Declarations() {
		if !key.IsSetIn(&p) || slices.Contains(f.written, key.Name) {
			continue
		}
		text, err := f.keyOrExample(key.Name, key.In(&p).Interface(), "")
		if err != nil {
			return "", err
		}
		lines.WriteString("\n" + text)
	}
	return lines.String(), nil
}

// otherFields is otherKeys for a role, which it ends.
func (f *planForm) otherFields(p plans.Plan) (string, error) {
	var lines strings.Builder
	for _, key := range plans.Declarations() {
		if !key.Is(plankey.Role) {
			continue
		}
		f.written = append(f.written, key.Name) // a plan with roles cannot have it at the top level
		if slices.Contains(f.writtenInRole, key.Name) {
			continue
		}
		text, err := f.roleField(key.Name, key.In(&p).Interface())
		if err != nil {
			return "", err
		}
		lines.WriteString(text)
	}
	f.writtenInRole = nil
	return lines.String(), nil
}

// keyOrExample returns a key of a plan with its value, or without one, a comment with an example.
func (f *planForm) keyOrExample(key string, value any, example string) (string, error) {
	f.written = append(f.written, key)
	if isEmpty(value) {
		return strings.Replace("# "+key+": "+example, ": \n", ":\n", 1), nil
	}
	return yamlEntry(key, value)
}

// roleField returns a new line with a key of a role, or "" if the key has no value.
func (f *planForm) roleField(key string, value any) (string, error) {
	f.writtenInRole = append(f.writtenInRole, key)
	if isEmpty(value) {
		return "", nil
	}
	text, err := yamlEntry(key, value)

	var indented strings.Builder
	for line := range strings.SplitSeq(text, "\n") {
		indented.WriteString("\n")
		if line != "" {
			indented.WriteString("    " + line)
		}
	}
	return indented.String(), err
}

func isEmpty(value any) bool {
	v := reflect.ValueOf(value)
	return v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0
}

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
