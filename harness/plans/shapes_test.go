package plans

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/plankey"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/nemesis"
	"github.com/capsize-dev/capsize/workloads"
)

// mapping is a place in a plan file that has keys.
type mapping struct {
	name   string
	format string // of a file, with %s for the keys and their values
	keys   []string
	parse  func(text string) (any, error)
}

func parseOne(text string) (any, error) { return Parse([]byte(text), "plan.yaml") }

func parseNightly(text string) (any, error) {
	m, err := Parts{Workloads: workloads.All(), Faults: nemesis.All()}.parseMany([]byte(text), "plan.yaml")
	m.named = nil // it has the text itself, whether or not that was understood
	return m, err
}

func mappings() []mapping {
	one, nightly := Keys()
	var ofLine []string
	for field := range reflect.TypeFor[nemesis.Line]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("yaml"), ",")
		ofLine = append(ofLine, name)
	}
	return []mapping{
		{"plan", "{%s}", one, parseOne},
		{"role", "roles: {db: {%s}}", roleKeys, parseOne},
		{"schedule", "schedule: [{%s}]", ofLine, parseOne},
		{"nightly plan", "{speaks: http, %s}", slices.Concat(one, nightly), parseNightly},
		{"setting", "settings: [{%s}]", one, parseNightly},
		{"bug", "bugs: [{bug: b, target: db, not_found: why, %s}]", slices.Concat(one, keysOfBug), parseNightly},
	}
}

// scalars has two different values of each type.
var scalars = [][2]string{
	{"3", "7"}, {"3.25", "3.75"}, {"3s", "7s"}, {"true", "false"}, {"kill", "pause"}, {"set", "queue"}, {"nodes=3", "nodes=7"},
}

var position = regexp.MustCompile(`^plan\.yaml:\d+:\d+: `)

// checkUsed requires that a file is refused with a position, or that its meaning depends on the scalar X. Y is a scalar of the same type.
// It returns how many of the files were accepted.
func (m mapping) checkUsed(t *testing.T, pairs string) (accepted int) {
	t.Helper()
	for _, values := range scalars {
		file := func(x string) string {
			return fmt.Sprintf(m.format, strings.ReplaceAll(strings.ReplaceAll(pairs, "X", x), "Y", values[0]))
		}
		first, err := m.parse(file(values[0]))
		if err != nil {
			if !errors.Is(err, harness.ErrRefused) || !position.MatchString(err.Error()) {
				t.Errorf("%s: the error is not a refusal with a position: %v", file(values[0]), err)
			}
			continue
		}

		accepted++
		if second, err := m.parse(file(values[1])); err == nil && reflect.DeepEqual(first, second) {
			t.Errorf("%s means the same as %s", file(values[0]), file(values[1]))
			break
		}
	}
	return accepted
}

func TestNoValueIsIgnoredBecauseOfItsShape(t *testing.T) {
	if testing.Short() {
		t.Skip("it parses tens of thousands of plans")
	}
	shapes := []string{
		"X", "[X]", "[X, Y]", "[Y, X]", "[[X]]", "[[nodes, Y, X]]", "[{nodes: X}]", "[{nodes: Y}, X]",
		"{X}", "{X: Y}", "{a: X}", "{a: [X]}", "{a: {nodes: X}}", "{[X]: Y}", "{[X]: {nodes: Y}}", "!!null X", "!!null [X]",
		"{a: X, a: Y}", "[{nodes: X, nodes: Y}]",
	}
	for _, m := range testtier.QuickSample(3, mappings()) {
		t.Run(m.name, func(t *testing.T) {
			accepted := 0
			for _, key := range m.keys {
				for _, shape := range shapes {
					accepted += m.checkUsed(t, key+": "+shape)
				}
			}
			if accepted < len(m.keys) {
				t.Errorf("only %d files were accepted, so the format %q may be invalid", accepted, m.format)
			}
		})
	}
}

func TestNoKeyReplacesAnother(t *testing.T) {
	for _, m := range mappings() {
		for _, first := range m.keys {
			for _, second := range m.keys {
				if canonicalName(first) == canonicalName(second) {
					m.checkUsed(t, first+": X, "+second+": Y")
				}
			}
		}
	}
}

func TestWrongShapesNameTheRemedy(t *testing.T) {
	wanted := map[string]string{
		"settings: [nodes=3, nodes=7]":     `1:12: a setting must be key-value pairs, not "nodes=3"`,
		"settings: [&a {nodes: 3}, *a]":    "not an alias\n  do     settings: [{nodes: 3}, {nodes: 5}]",
		"nemesis: kill\nfaults: [pause]":   `2:1: "nemesis" and "faults" are two names of the same key`,
		"duration: 1s\nfault_duration: 2s": "remove one of them",
		"files:\n  {data}: text":           "quote any key that begins with {",
		"env: {MODE=fast}":                 "put the items in [ ]",
	}
	for _, key := range keys {
		if strings.Contains(key.Help, "`REGEXP`") || key.Is(plankey.Pattern) {
			wanted[key.Name+": null"] = key.Name + ": 'null'"
		}
	}
	for text, want := range wanted {
		if _, err := parseNightly(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s\ngot  %v\nwant %s", text, err, want)
		}
	}
}

func TestKeysWithoutAValueAreAccepted(t *testing.T) {
	for _, text := range []string{"env:", "calls: null", "empty_if:", "seed: null", "env: {EMPTY: }", "settings: [~, {}]"} {
		if _, err := parseNightly(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
