package inspect

import (
	"context"
	"errors"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

func TestClientsUseAListenerThatAllMembersHave(t *testing.T) {
	const external, secure, internal = 1000, 2000, 3000
	in := observed(t, plans.Plan{}, "b1 redpanda, b2 redpanda")
	first, second := in.servers[0], in.servers[1]
	first.facts.Listeners = map[string]int{"EXTERNAL": external, "AUTHENTICATED": secure, "INTERNAL": internal}
	second.facts.Listeners = map[string]int{"AUTHENTICATED": secure, "INTERNAL": internal + 1}
	second.port = secure
	first.datastore.Family.Examine = func(_ context.Context, s product.Server) (product.Facts, error) {
		if s.Port == secure {
			return product.Facts{}, errors.New("it needs a login")
		}
		return product.Facts{}, nil
	}

	in.shareListener(t.Context())
	if first.port != internal || second.port != internal+1 {
		t.Errorf("the ports are %d and %d", first.port, second.port)
	}
}
