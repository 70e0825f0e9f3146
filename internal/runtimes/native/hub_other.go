//go:build !linux

package native

import (
	"context"
	"errors"
	"net"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

var errElsewhere = advice.Error{Err: errors.New("the native runtime requires Linux namespaces")}.
	Tryf("%s", remedy.UseLinux())

// namespaces do not exist here.
type namespaces struct{ gone chan struct{} }

func makeNamespaces(context.Context, hub.Cluster, func(string)) (*namespaces, error) {
	return nil, errElsewhere
}

func (*namespaces) dial(context.Context, string) (net.Conn, error) { return nil, errElsewhere }

func (*namespaces) lastWords() string { return "" }

func (*namespaces) close() {}
