package nodes

import (
	"context"
	"net/http"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/httpcall"
	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// Protocol is how to talk to a server of which nothing else is known.
type Protocol struct {
	Name   string
	Port   int            // the usual one
	Client harness.Client // as in harness.About
	// Spec returns the parts of a Spec that follow from the protocol: its functions, and what is routed.
	Spec func(Access) Spec
	// Family is set for the protocol of a datastore that capsize knows. Its type is not part of the API.
	Family *product.Family
}

// Access is where a server listens, and as whom clients log in. A text that is empty means what is usual.
type Access struct {
	Port                     int
	User, Password, Database string
	// Prefix begins the names of the clients' keys, znodes and queues, if the server may also have the data of an application.
	Prefix string
}

// Get asks a server of HTTP, and returns up to a megabyte of its answer. Any status but 200 is an error, with a header.
func Get(ctx context.Context, dial Dialer, path string) (http.Header, []byte, error) {
	return httpcall.Do(ctx, dial, http.MethodGet, path, nil)
}
