package clients

import (
	"context"
	"sync"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/clients/template"
)

// idTable holds the IDs that the writes of registers have returned. The zero value is empty.
type idTable struct {
	mu        sync.Mutex
	byKey     map[string]string
	latestKey string
}

func (t *idTable) set(key, id string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byKey == nil {
		t.byKey = map[string]string{}
	}
	t.byKey[key] = id
	t.latestKey = key
}

func (t *idTable) of(key string) string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.byKey[key]
}

func (t *idTable) latest() (key string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.latestKey
}

// needsID reports whether a call cannot be sent before the write of its key has returned an ID.
func (cl *Clients) needsID(call template.Call) bool {
	return call.Datatype == "register" && call.IDSource == nil && cl.calls.AssignsIDs()
}

// withoutID is the outcome of a read or a compare-and-set on a key that has no ID. Its write has not been acknowledged, and no client can
// have seen it, so "no value" is always correct. Another object is read instead, so that the operation fails if the application does.
func (c *templateCarrier) withoutID(ctx context.Context, what call) (err error) {
	ctx = withoutTranscript(ctx)
	if other := c.ids.latest(); other != "" {
		_, err = c.carry(ctx, call{what.Type, "read", other, nil})
	} else {
		err = c.ping(ctx)
	}
	if err == nil && what.F == "cas" {
		return harness.ErrConditionFailed
	}
	return harness.NotApplied(err)
}

// addID adds the ID of a key to the values of a call. If the server never gets the key, {key} stands for the ID too.
func (c *templateCarrier) addID(values template.Values, key string) {
	values[template.IDPlaceholder] = c.ids.of(key)
	write, _ := c.calls.Find("register", "write")
	if !write.Uses("key") && c.key == nil {
		values["key"] = values[template.IDPlaceholder]
	}
}
