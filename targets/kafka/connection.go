package kafka

import (
	"bytes"
	"context"
	"encoding/json"
	"net"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl"

	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// newDriver starts a client of franz-go that sends the broker no metrics. The mechanism is nil if the listener needs no login.
func newDriver(mechanism sasl.Mechanism, options ...kgo.Opt) *kgo.Client {
	options = append(options, kgo.ClientID("capsize"), kgo.DisableClientMetrics())
	if mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	driver, err := kgo.NewClient(options...)
	if err != nil {
		panic(err) // only for an invalid combination of options
	}
	return driver
}

// connection sends requests to one broker, each at most once. It reconnects when necessary, and is safe for concurrent use.
type connection struct{ driver *kgo.Client }

func connect(dial nodes.Dialer, mechanism sasl.Mechanism, options ...kgo.Opt) *connection {
	// Later versions of these requests have another layout, for several groups at once.
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.FindCoordinator.Int16(), 3)
	versions.SetMaxKeyVersion(kmsg.OffsetFetch.Int16(), 7)
	versions.SetMaxKeyVersion(kmsg.OffsetCommit.Int16(), 8)

	options = append(options, kgo.MaxVersions(versions), kgo.DisableIdempotentWrite())
	options = append(options, kgo.Dialer(func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) }))
	return &connection{newDriver(mechanism, options...)}
}

// Request implements kmsg.Requestor. Unlike kgo.Client.Request, it neither chooses a broker nor retries.
func (c *connection) Request(ctx context.Context, request kmsg.Request) (kmsg.Response, error) {
	response, err := c.driver.SeedBrokers()[0].Request(ctx, request)
	if tape := wiretap.Of(ctx); tape.IsOn() { // only now does the request have its version
		tape.Sent("%s %s", kmsg.NameForKey(request.Key()), fieldsOf(request))
		tape.Result(err, "%s", fieldsOf(response))
	}
	return response, err
}

// fieldsOf uses JSON, because package fmt would print the addresses of optional fields.
func fieldsOf(message any) []byte {
	text, _ := json.Marshal(message) // the messages have only plain data
	return bytes.ReplaceAll(text, []byte(`,"UnknownTags":{}`), nil)
}

// Close implements io.Closer.
func (c *connection) Close() error {
	c.driver.Close()
	return nil
}
