// Package preset derives a server's configuration from the table that a target reports as harness.About.Overrides, so that the two agree.
package preset

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kballard/go-shellquote"
	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
)

// Table lists a target's settings, with the most consequential first.
type Table []harness.Override

// Unchanged returns an entry for a setting that keeps the vendor's default. It is reported only if an option changes it.
func Unchanged(name, value string) harness.Override {
	return harness.Override{Name: name, Value: value, Default: value}
}

// Values returns the settings that the server must be given.
func (t Table) Values() record.Options {
	values := record.Options{}
	for _, setting := range t {
		if setting.Value != setting.Default {
			values[setting.Name] = setting.Value
		}
	}
	return values
}

// Number returns the integer value of a setting, after the options are applied. It ignores an option that is not an integer, which is
// for the server to reject.
func (t Table) Number(name string, options record.Options) int {
	if number, err := strconv.ParseInt(options[name], 10, 32); err == nil {
		return int(number)
	}
	for _, setting := range t {
		if setting.Name == name {
			number, _ := strconv.Atoi(setting.Value)
			return number
		}
	}
	return 0
}

// Duration is [Table.Number] for a setting that counts units of time.
func (t Table) Duration(name string, options record.Options, unit time.Duration) time.Duration {
	return time.Duration(t.Number(name, options)) * unit
}

// Has reports whether the table has a setting.
func (t Table) Has(name string) bool {
	return slices.ContainsFunc(t, func(setting harness.Override) bool { return setting.Name == name })
}

// Configuration collects the lines of harness.About.Configuration.
type Configuration []harness.Snippet

// The places that several products have.
const (
	Clients     = "clients"
	Environment = "environment"
)

// Add appends lines to the snippet of a place.
func (c *Configuration) Add(place string, lines ...string) {
	if len(lines) == 0 {
		return
	}
	at := slices.IndexFunc(*c, func(s harness.Snippet) bool { return s.Place == place })
	if at < 0 {
		at = len(*c)
		*c = append(*c, harness.Snippet{Place: place})
	}
	(*c)[at].Lines = append((*c)[at].Lines, lines...)
}

// AddVariable appends a variable of the server's environment, as a shell sets it.
func (c *Configuration) AddVariable(o harness.Override) {
	c.Add(Environment, o.Name+"="+shellquote.Join(o.Value))
}

// YAMLLine returns a key with a single value. It quotes only what the syntax requires, because a server decides the type of a value
// by its key.
func YAMLLine(key, value string) string {
	line, _ := yaml.Marshal(&yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{
		{Kind: yaml.ScalarNode, Value: key}, {Kind: yaml.ScalarNode, Value: value},
	}}) // any text is a valid scalar
	return strings.TrimSuffix(string(line), "\n")
}

// RaftFailover returns harness.About.Failover for a Raft election timeout. Up to the usual second, any partition is long enough.
func RaftFailover(electionTimeout time.Duration) time.Duration {
	if electionTimeout <= time.Second {
		return 0
	}
	// A follower waits for up to two timeouts, and as long again after a split vote.
	const serving = 4 * time.Second
	return 4*electionTimeout + serving
}
