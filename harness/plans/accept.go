package plans

import (
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/nightly/nights"
	"github.com/capsize-dev/capsize/internal/text/yamlfile"
)

const acceptExample = "accept: {lost write: see issue 12}"

// accepted reads the failures that a plan accepts.
func (f planFile) accepted(value *yaml.Node) (nights.Accepted, error) {
	if yamlfile.IsNull(value) { // its last failure has been fixed
		return nil, nil
	}
	if value.Kind != yaml.MappingNode {
		return nil, f.errorf(value, "accept must map each failure to a note or a link").Try(acceptExample)
	}

	all := nights.Accepted{}
	err := f.eachKey(value, func(failure, note *yaml.Node) error {
		if note.Kind != yaml.ScalarNode || yamlfile.IsNull(note) || strings.TrimSpace(note.Value) == "" {
			return f.errorf(failure, "the accepted failure %q needs a note or a link, as one text", failure.Value).Try(acceptExample)
		}
		if _, _, err := faultset.Split(failure.Value); err != nil {
			return f.errorf(failure, "the accepted failure %q has an %v", failure.Value, err).Try("lost write under unplug or kill:all")
		}
		all[failure.Value] = note.Value
		return nil
	})
	return all, err
}
