package harness

import "github.com/capsize-dev/capsize/harness/record"

// Configurable is an optional interface of a [Target] whose server takes options.
type Configurable interface {
	// WithOptions returns the target with options that replace its own values and those of any [Tuning]. The result's name is
	// [Options.After] the name without options. It is called once, after [VersionSelector].AtVersion, with valid options.
	WithOptions(record.Options) (Target, error)
}
