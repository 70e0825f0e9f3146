package mongodb

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

const (
	// A member announces a change of its state at once. Heartbeats only detect a silent member, and one that is reachable again.
	heartbeatInterval = 2 * time.Second
	connectTimeout    = 2 * time.Second
)

// driver is an instance of MongoDB's driver. It connects in the background.
type driver struct{ *mongo.Client }

// dialers has the way to each server, by the address under which the driver knows it. The driver reaches nothing else.
type dialers map[string]nodes.Dialer

// DialContext implements options.ContextDialer.
func (d dialers) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	dial, isMember := d[address]
	if !isMember {
		return nil, fmt.Errorf("%s is not a member of this cluster", address)
	}
	return dial(ctx)
}

// commandCounter is the key of a context's *atomic.Int64, which counts the commands that the driver has begun to send with that context.
type commandCounter struct{}

// monitor counts the commands, and notes them with their replies. The driver blanks those of a login.
var monitor = &event.CommandMonitor{
	Started: func(ctx context.Context, e *event.CommandStartedEvent) {
		if sent, isCounted := ctx.Value(commandCounter{}).(*atomic.Int64); isCounted {
			sent.Add(1)
		}
		wiretap.Of(ctx).Sent("to %s: %s", e.ConnectionID, shown(e.Command))
	},
	Succeeded: func(ctx context.Context, e *event.CommandSucceededEvent) {
		wiretap.Of(ctx).Received("%s", shown(e.Reply))
	},
	Failed: func(ctx context.Context, e *event.CommandFailedEvent) { wiretap.Of(ctx).Result(e.Failure, "") },
}

// shown is a document that is formatted only if a tape takes it, and only as far as it does.
type shown bson.Raw

func (d shown) String() string {
	text, _ := bsoncore.Document(d).StringN(wiretap.MaxText + 1)
	return text
}

// driverOptions turn off all retries. A login without a user is not sent.
func driverOptions(servers dialers, seeds []string, login product.Login) *options.ClientOptions {
	chosen := options.Client().
		SetHosts(seeds).
		SetDialer(servers).
		SetConnectTimeout(connectTimeout).
		SetHeartbeatInterval(heartbeatInterval).
		SetServerMonitoringMode(options.ServerMonitoringModeStream).
		SetRetryWrites(false).
		SetRetryReads(false).
		SetMaxAdaptiveRetries(0).
		SetMonitor(monitor)
	if login.User != "" {
		chosen.SetAuth(options.Credential{Username: login.User, Password: login.Password, AuthSource: cmp.Or(login.Database, adminDatabase)})
	}
	return chosen
}

// connectDirectly returns a driver for capsize's own requests to one server, whatever its state. The address only appears in errors.
func connectDirectly(address string, dial nodes.Dialer, login product.Login) (driver, error) {
	chosen := driverOptions(dialers{address: dial}, []string{address}, login).
		SetDirect(true).
		SetServerMonitoringMode(options.ServerMonitoringModePoll) // which needs one connection less
	client, err := mongo.Connect(chosen)
	return driver{client}, err
}

// Close closes all connections at once. Given a deadline, the driver would spin until they are idle, which stops simulated time.
func (d driver) Close() error {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return d.Disconnect(ctx)
}

const adminDatabase = "admin"

// run sends a command to the database admin. It decodes the response unless that is nil.
func (d driver) run(ctx context.Context, request bson.D, response any) error {
	result := d.Database(adminDatabase).RunCommand(ctx, request)
	if response == nil {
		return indeterminate(result.Err())
	}
	return indeterminate(result.Decode(response))
}

// plain returns a command without arguments.
func plain(name string) bson.D { return bson.D{{Key: name, Value: 1}} }

// requiresLogin must be called on a driver without a login. Many projects set the variables of a user, but replace the entrypoint that
// would create it.
func (d driver) requiresLogin(ctx context.Context) (bool, error) {
	err := d.run(ctx, plain("getCmdLineOpts"), nil)
	return hasCode(err, unauthorized), ignore(err, unauthorized)
}
