package nights

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/faultset"
	"github.com/capsize-dev/capsize/internal/contract/invariant"
)

func TestTheNameOfACheckIsNeverSplit(t *testing.T) {
	name := invariant.FindingName("no stock (reserved) under the minimum")
	if id := Identity(name); id.Kind() != name || id.Detail() != "" {
		t.Errorf("the kind is %q, and the detail %q", id.Kind(), id.Detail())
	}
	for conditions, key := range []string{name, name + " under kill"} {
		if failure, faults, err := faultset.Split(key); err != nil || failure != name || len(faults) != conditions {
			t.Errorf("%s: %q under %v, error %v", key, failure, faults, err)
		}
	}
}
