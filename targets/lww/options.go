package lww

import (
	"cmp"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// defaultSyncInterval is how often a node sends its values to each other node.
const defaultSyncInterval = 10 * time.Millisecond

// syncSetting is the store's only option, and its only tuning parameter.
var syncSetting = harness.Setting{
	Name: "sync-interval", Doc: "time between a node's messages to each other node", Values: []string{"50ms"}, AnyRuntime: true,
}

// WithOptions returns the target with options for its nodes.
func (t target) WithOptions(options record.Options) (harness.Target, error) {
	for _, name := range options.Names() {
		if name != syncSetting.Name {
			return nil, advice.Refuse("unknown option %q of %s", name, t.name).Try("use " + syncSetting.Name + ", which is its only option")
		}
	}
	text := options[syncSetting.Name]
	interval, err := time.ParseDuration(text)
	if err != nil || interval < time.Millisecond {
		return nil, advice.Refuse("invalid value %q for the option %s: must be a duration of at least 1ms, such as 50ms", text, syncSetting.Name)
	}
	t.name = options.After(t.name)
	t.syncInterval = interval
	return t, nil
}

// tuned returns the target with the interval that its nodes use.
func (t target) tuned(tuning harness.Tuning) (target, error) {
	interval, err := tuning.Time(syncSetting.Name)
	t.syncInterval = cmp.Or(t.syncInterval, interval, defaultSyncInterval)
	return t, err
}
