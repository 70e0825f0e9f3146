package containers

import (
	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// WithOptions returns the target with options for its server.
func (t Target) WithOptions(options record.Options) (harness.Target, error) {
	if t.Spec.CheckOption == nil {
		return nil, advice.Refuse("%s takes no options", t.Title).Try("remove the option " + options.Names()[0])
	}
	for _, name := range options.Names() {
		if err := t.Spec.CheckOption(name, options[name]); err != nil {
			return nil, advice.Refuse("cannot set the option %s of %s: %w", name, t.Title, err)
		}
	}
	t.Spec.Options = options
	return t, nil
}
